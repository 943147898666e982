// SPDX-License-Identifier: Apache-2.0
package io.varve.console.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.console.testing.Browser;
import io.varve.console.testing.Caller;
import io.varve.console.testing.ConsoleBroker;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Who gets to the pages of a cluster with users, and what a session allows.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LoginTest {
    private ConsoleBroker broker;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        broker = ConsoleBroker.secured(folder, Map.of());
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    private static String location(HttpResponse<String> answer) {
        return answer.headers().firstValue("Location").orElse("");
    }

    @Test
    void aPageNeedsALoginAlsoOverLoopbackWhileReleasedRoutesDoNot() throws Exception {
        assertThat(location(broker.anonymous().get("/no-such-page?a=b")))
                .isEqualTo("/login?next=%2Fno-such-page%3Fa%3Db");
        assertThat(broker.anonymous().get("/api/v1/cluster").statusCode()).isEqualTo(200);
        assertThat(
                        broker.anonymous()
                                .get("/login")
                                .headers()
                                .firstValue("Content-Security-Policy")
                                .orElseThrow())
                .contains("default-src 'none'")
                .doesNotContain("unsafe");
    }

    @Test
    void aWrongPasswordGivesNoSession() throws Exception {
        for (String password : List.of("wrong", "")) {
            var answer =
                    broker.anonymous()
                            .formWithoutToken("/login", "user", "admin", "password", password);

            assertThat(location(answer)).endsWith("why=wrong");
            assertThat(answer.headers().firstValue("Set-Cookie")).isEmpty();
        }
    }

    @Test
    void aLoginLeadsToNoOtherSite() throws Exception {
        for (String next :
                List.of(
                        "//other.example",
                        "/\\other.example",
                        "https://other.example",
                        "/\t/other.example",
                        "/\r\nX: y")) {
            assertThat(
                            location(
                                    broker.anonymous()
                                            .formWithoutToken(
                                                    "/login",
                                                    "user",
                                                    "admin",
                                                    "password",
                                                    "admin-secret",
                                                    "next",
                                                    next)))
                    .as(next)
                    .isEqualTo("/");
        }
    }

    @Test
    void aSessionChangesNothingWithoutItsOwnToken() throws Exception {
        Caller one = broker.session("admin");
        String flush = "/api/v1/archive/flush";

        assertThat(one.formWithoutToken(flush).statusCode()).isEqualTo(403);
        assertThat(
                        one.formWithoutToken(flush, "csrf-token", broker.session("admin").token())
                                .statusCode())
                .isEqualTo(403);
        assertThat(one.formWithoutToken(flush, "csrf-token", one.token()).statusCode())
                .isEqualTo(200);
    }

    @Test
    void aUserHasOnlyItsOwnRightsAlsoOverLoopback() throws Exception {
        broker.addUser("bob");

        assertThat(broker.session("bob").get("/api/v1/cluster").statusCode()).isEqualTo(403);
        assertThat(broker.as("bob").get("/api/v1/cluster").statusCode()).isEqualTo(403);
    }

    @Test
    void aSessionEndsByLogoutAndWithItsPassword() throws Exception {
        broker.addUser("carol");
        Caller left = broker.session("carol");
        Caller stayed = broker.session("carol");

        left.form("/logout");
        assertThat(location(left.get("/no-such-page"))).startsWith("/login");
        assertThat(stayed.get("/no-such-page").statusCode()).isEqualTo(404);

        broker.addUser("carol"); // with a new salt
        assertThat(location(stayed.get("/no-such-page"))).startsWith("/login");
    }

    @Test
    @Tag("browser")
    @Tag("long")
    @Tag("every-run")
    void aPersonLogsInAndOut() throws Exception {
        try (Browser browser = Browser.at(broker.url())) {
            browser.open("/no-such-page")
                    .type("User", "admin")
                    .type("Password", "wrong")
                    .click("Log in")
                    .sees("Wrong user or password")
                    .check("login");
            browser.type("User", "admin")
                    .type("Password", "admin-secret")
                    .click("Log in")
                    .sees("Not found")
                    .check("not-found");
            browser.click("Log out").sees("Password");
        }
    }
}
