// SPDX-License-Identifier: Apache-2.0
package io.varve.parquet;

import io.varve.recovery.tables.Column;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.kafka.common.header.Header;
import org.apache.parquet.conf.ParquetConfiguration;
import org.apache.parquet.hadoop.api.WriteSupport;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.io.api.RecordConsumer;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeUnit;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Types;
import org.jspecify.annotations.Nullable;

/// Turns rows into what the library writes. Owner: the writer's thread.
final class RowWriteSupport extends WriteSupport<@Nullable Object[]> {
    private final List<Column> columns;
    private @Nullable RecordConsumer consumer;

    RowWriteSupport(List<Column> columns) {
        this.columns = List.copyOf(columns);
    }

    private static Type type(Column column) {
        Type.Repetition repetition =
                column.optional() ? Type.Repetition.OPTIONAL : Type.Repetition.REQUIRED;
        return switch (column.type()) {
            case TEXT ->
                    Types.primitive(PrimitiveTypeName.BINARY, repetition)
                            .as(LogicalTypeAnnotation.stringType())
                            .named(column.name());
            case BYTES ->
                    Types.primitive(PrimitiveTypeName.BINARY, repetition).named(column.name());
            case HEADERS ->
                    Types.buildGroup(repetition)
                            .as(LogicalTypeAnnotation.listType())
                            .addField(
                                    Types.repeatedGroup()
                                            .addField(
                                                    Types.requiredGroup()
                                                            .addField(
                                                                    type(
                                                                            Column.of(
                                                                                    "key",
                                                                                    Column.Type
                                                                                            .TEXT)))
                                                            .addField(
                                                                    type(
                                                                            Column.optional(
                                                                                    "value",
                                                                                    Column.Type
                                                                                            .BYTES)))
                                                            .named("element"))
                                            .named("list"))
                            .named(column.name());
            case INT -> Types.primitive(PrimitiveTypeName.INT32, repetition).named(column.name());
            case LONG -> Types.primitive(PrimitiveTypeName.INT64, repetition).named(column.name());
            case TIME ->
                    Types.primitive(PrimitiveTypeName.INT64, repetition)
                            .as(LogicalTypeAnnotation.timestampType(true, TimeUnit.MICROS))
                            .named(column.name());
        };
    }

    @SuppressWarnings("deprecation") // abstract in the library
    @Override
    public WriteContext init(Configuration none) {
        throw new UnsupportedOperationException("no Hadoop");
    }

    @Override
    public WriteContext init(ParquetConfiguration configuration) {
        return new WriteContext(
                new MessageType("varve", columns.stream().map(RowWriteSupport::type).toList()),
                Map.of());
    }

    @Override
    public void prepareForWrite(RecordConsumer to) {
        consumer = to;
    }

    @Override
    public void write(@Nullable Object[] row) {
        RecordConsumer to = consumer;
        if (to == null || row.length != columns.size()) {
            throw new IllegalArgumentException(
                    "values=" + row.length + ", columns=" + columns.size());
        }
        to.startMessage();
        for (int i = 0; i < row.length; i++) {
            Object value = row[i];
            if (value != null) {
                Column column = columns.get(i);
                to.startField(column.name(), i);
                switch (column.type()) {
                    case TEXT -> to.addBinary(Binary.fromString((String) value));
                    case BYTES -> to.addBinary(Binary.fromConstantByteArray((byte[]) value));
                    case HEADERS -> write(to, (Header[]) value);
                    case INT -> to.addInteger((Integer) value);
                    case LONG -> to.addLong((Long) value);
                    case TIME ->
                            to.addLong(ChronoUnit.MICROS.between(Instant.EPOCH, (Instant) value));
                }
                to.endField(column.name(), i);
            }
        }
        to.endMessage();
    }

    private static void write(RecordConsumer to, Header[] headers) {
        to.startGroup();
        if (headers.length > 0) {
            to.startField("list", 0);
            for (Header header : headers) {
                to.startGroup();
                to.startField("element", 0);
                write(to, header);
                to.endField("element", 0);
                to.endGroup();
            }
            to.endField("list", 0);
        }
        to.endGroup();
    }

    private static void write(RecordConsumer to, Header header) {
        to.startGroup();
        to.startField("key", 0);
        to.addBinary(Binary.fromString(header.key()));
        to.endField("key", 0);
        if (header.value() != null) {
            to.startField("value", 1);
            to.addBinary(Binary.fromConstantByteArray(header.value()));
            to.endField("value", 1);
        }
        to.endGroup();
    }
}
