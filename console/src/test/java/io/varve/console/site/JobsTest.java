// SPDX-License-Identifier: Apache-2.0
package io.varve.console.site;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.admin.CommandFailure;
import io.varve.broker.http.HttpUser;
import io.varve.recovery.Failure;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class JobsTest {
    private static final Jobs.Kind AUDIT = new Jobs.Kind("audit", 1);
    private static final Jobs.Work ENDLESS =
            job -> {
                job.report(new Job.Step("waiting", 1, 2));
                new CountDownLatch(1).await();
                return "never";
            };

    private final HttpUser ann = user("ann");
    private final HttpUser bob = user("bob");
    @AutoClose private final Jobs jobs = new Jobs(InstantSource.system());

    private static HttpUser user(String name) {
        return new HttpUser(
                new KafkaPrincipal("User", name),
                InetAddress.getLoopbackAddress(),
                HttpUser.Login.PASSWORD,
                "",
                null);
    }

    private static Job.View ended(Job job) throws InterruptedException {
        job.awaitEnd(Duration.ofMinutes(1));
        return job.view();
    }

    @Test
    void onlyItsOwnerSeesAJobAndItsResult() throws Exception {
        Job job = jobs.start(ann, AUDIT, "Audit", _ -> "fine");

        assertThat(ended(jobs.get(ann, job.id())).resultAs(String.class)).contains("fine");
        assertThat(jobs.of(bob)).isEmpty();
        assertThatThrownBy(() -> jobs.get(bob, job.id())).hasMessageContaining("no such job");
    }

    @Test
    void aSecondJobOfAKindIsRefusedUntilTheFirstIsStopped() throws Exception {
        Job first = jobs.start(ann, AUDIT, "Audit", ENDLESS);
        assertThatThrownBy(() -> jobs.start(bob, AUDIT, "Audit", ENDLESS))
                .hasMessageContaining("another audit is running");

        first.stop();

        assertThat(ended(first).state()).isEqualTo(Job.State.STOPPED);
        assertThat(jobs.start(bob, AUDIT, "Audit", ENDLESS).view().running()).isTrue();
    }

    @Test
    void aFailureIsKeptWithItsRemedy() throws Exception {
        Job job =
                jobs.start(
                        ann,
                        AUDIT,
                        "Audit",
                        _ -> {
                            throw new CommandFailure(new Failure("no key", "give one"));
                        });

        assertThat(ended(job).state()).isEqualTo(Job.State.FAILED);
        assertThat(job.view().failure().remedy()).isEqualTo("give one");
    }

    @Test
    void runningAndKeptJobsAreBoundedAndEndWithTheConsole() throws Exception {
        for (int i = 0; i < 2 * Jobs.ENDED_OF_A_KIND_MAX; i++) {
            ended(jobs.start(ann, AUDIT, "Audit", _ -> "fine"));
        }
        Jobs.Kind many = new Jobs.Kind("plan", 100);
        for (int i = 0; i < Jobs.RUNNING_MAX; i++) {
            jobs.start(bob, many, "Plan", ENDLESS);
        }

        assertThat(jobs.of(ann)).hasSize(Jobs.ENDED_OF_A_KIND_MAX);
        assertThatThrownBy(() -> jobs.start(bob, many, "Plan", ENDLESS))
                .hasMessageContaining("jobs are running");
        jobs.close();
        for (Job job : jobs.of(bob)) {
            assertThat(ended(job).state()).isEqualTo(Job.State.STOPPED);
        }
        assertThatThrownBy(() -> jobs.start(bob, many, "Plan", ENDLESS))
                .hasMessageContaining("stopping");
    }
}
