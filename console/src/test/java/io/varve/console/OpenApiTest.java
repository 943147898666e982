// SPDX-License-Identifier: Apache-2.0
package io.varve.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.http.Route;
import io.varve.console.testing.ConsoleBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The OpenAPI document and `docs/api.md` say what a broker's routes are. `Caller` holds every JSON
/// answer of the other tests against that document.
class OpenApiTest {
    private static final Path DOCUMENT = Path.of("src/main/resources/console/openapi.json");
    private static final Path PAGE = Path.of("../docs/api.md");
    private static final String ROUTES = "## Routes\n\n";

    @Test
    void theDocumentHasEveryRouteAndNoOther(@TempDir Path folder) throws Exception {
        try (ConsoleBroker broker = ConsoleBroker.start(folder, Map.of())) {
            var document = new OpenApiDocument(broker.access().asUser().routes());
            assertThat(document.routes())
                    .filteredOn(route -> route.description() == null)
                    .map(Route::path)
                    .as("routes without a description")
                    .isEmpty();

            String json = document.json();
            String page = Files.readString(PAGE);
            String wanted = page.substring(0, page.indexOf(ROUTES)) + ROUTES + document.table();
            if (Boolean.getBoolean("openapi.write")) {
                Files.writeString(DOCUMENT, json);
                Files.writeString(PAGE, wanted);
                return;
            }

            String remedy = "write it anew: OpenApiTest with -Dopenapi.write=true";
            assertThat(broker.anonymous().get("/api/v1/openapi.json").body())
                    .as(remedy)
                    .isEqualTo(json);
            assertThat(page).as(remedy).isEqualTo(wanted);
        }
    }
}
