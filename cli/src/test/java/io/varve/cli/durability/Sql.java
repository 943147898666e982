// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// DuckDB, which reads Parquet with code that is not ours. Owner: the test's thread.
public final class Sql implements AutoCloseable {
    private static final Pattern EXAMPLE = Pattern.compile("(?ms)^```sql\n(.*?)^```");

    private final Connection connection;

    /// @param folder where relative file names begin
    public Sql(Path folder) throws SQLException {
        connection = DriverManager.getConnection("jdbc:duckdb:");
        var _ = rows("SET file_search_path='" + folder + "'");
        var _ = rows("SET TimeZone='UTC'");
    }

    public List<Map<String, @Nullable Object>> rows(String query) throws SQLException {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            if (!statement.execute(query)) {
                return rows;
            }
            ResultSet result = statement.getResultSet();
            while (result.next()) {
                Map<String, @Nullable Object> row = new LinkedHashMap<>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    row.put(result.getMetaData().getColumnLabel(i), result.getObject(i));
                }
                rows.add(row);
            }
        }
        return rows;
    }

    /// The rows that the example of a page gives which has these words in its comment.
    public List<Map<String, @Nullable Object>> example(Path page, String words)
            throws IOException, SQLException {
        return rows(
                EXAMPLE.matcher(Files.readString(page))
                        .results()
                        .map(MatchResult::group)
                        .map(block -> block.substring("```sql\n".length(), block.length() - 3))
                        .filter(sql -> sql.lines().findFirst().orElse("").contains(words))
                        .findFirst()
                        .orElseThrow());
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
