// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.tables;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Walks through a table that is sorted by its first column, the key. Owner: one thread.
final class SortedTable implements AutoCloseable {
    private final TableFormat format;
    private final Path file;
    private final List<String> columns;
    private final @Nullable Object[] row;
    private TableFormat.Reader reader;
    private @Nullable String key;

    /// Stands at the first row.
    SortedTable(TableFormat format, Path file, List<String> columns) throws IOException {
        this.format = format;
        this.file = file;
        this.columns = columns;
        this.row = new @Nullable Object[columns.size()];
        this.reader = format.open(file, columns);
        advance();
    }

    /// The key of this row; null behind the last one.
    @Nullable String key() {
        return key;
    }

    <T> T value(int column, Class<T> type) throws IOException {
        if (!type.isInstance(row[column])) {
            throw notOurs("column=" + columns.get(column) + ", value=" + row[column]);
        }
        return type.cast(row[column]);
    }

    boolean isNull(int column) {
        return row[column] == null;
    }

    void advance() throws IOException {
        String before = key;
        if (!reader.next(row)) {
            key = null;
            return;
        }
        String next = value(0, String.class);
        if (before != null && next.compareTo(before) < 0) {
            throw notOurs("not sorted, key=" + next);
        }
        key = next;
    }

    private IOException notOurs(String why) {
        return new IOException(
                "not a table that `varve audit` has written: file=" + file + ", " + why);
    }

    /// Goes forward to a key, or to the first one behind it.
    ///
    /// @return whether it is there
    boolean find(String wanted) throws IOException {
        while (key != null && key.compareTo(wanted) < 0) {
            advance();
        }
        return wanted.equals(key);
    }

    /// Back to the first row.
    void restart() throws IOException {
        reader.close();
        reader = format.open(file, columns);
        key = null;
        advance();
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
