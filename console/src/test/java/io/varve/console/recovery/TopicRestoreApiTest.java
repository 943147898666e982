// SPDX-License-Identifier: Apache-2.0
package io.varve.console.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.admin.recovery.PastState;
import io.varve.broker.feature.restore.ReviewedRestoreRoutes;
import io.varve.console.testing.Caller;
import io.varve.console.testing.ConsoleBroker;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.governed.Priority;
import io.varve.recovery.history.Timeline;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.topic.TopicRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores of topics through the JSON routes, on one broker with ACLs. Each test has its own
/// topics.
class TopicRestoreApiTest {
    private static final String API = "/api/v1/recovery";

    @TempDir static Path folder;
    private static ConsoleBroker broker;
    private static Orders orders;
    private static Caller admin;

    @BeforeAll
    static void start() throws Exception {
        broker = ConsoleBroker.secured(folder, Map.of());
        orders = new Orders(broker);
        admin = broker.as(ConsoleBroker.ADMIN);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static String before(String kind, String topic) throws Exception {
        return admin.json(API + "/timeline?topic=" + topic)
                .path("events")
                .valueStream()
                .filter(event -> event.path("kind").asText().equals(kind))
                .findFirst()
                .orElseThrow()
                .path("at")
                .asText();
    }

    private static HttpResponse<String> plan(Caller caller, String topic, String more)
            throws Exception {
        return caller.post(
                API + "/topics/plan",
                "{'topics': ['%s'], %s}".formatted(topic, more).replace('\'', '"'));
    }

    private static String run(JsonNode planned) {
        return API + "/run?plan=" + planned.at("/offer/plan").asText();
    }

    @Test
    void aPlanNeedsTheNameAndIsRunOnce() throws Exception {
        orders.create("once", 30);
        orders.commit("once-reader", "once", 9);
        Set<String> before = orders.read("once");
        orders.trim("once", 8);
        JsonNode planned =
                Orders.json(
                        plan(
                                admin,
                                "once",
                                "'inPlace': true, 'at': '"
                                        + before("records-deleted", "once")
                                        + "'"));
        assertThat(planned.at("/plan/review/topics/0/offsetsRegained").asLong()).isEqualTo(24);

        assertThat(admin.post(run(planned), "").statusCode()).isEqualTo(400);
        JsonNode job = Orders.ended(admin, admin.post(run(planned) + "&confirm=once", ""));
        Uuid restored = orders.id("once");
        JsonNode repeated = Orders.ended(admin, admin.post(run(planned) + "&confirm=once", ""));

        assertThat(job.path("state").asText()).as(job.toString()).isEqualTo("DONE");
        assertThat(repeated).isEqualTo(job);
        assertThat(orders.id("once")).isEqualTo(restored);
        assertThat(orders.read("once")).isEqualTo(before);
        assertThat(orders.committed("once-reader", "once")).contains(9L);
    }

    @Test
    void aPlanThatIsNoLongerTrueIsNotRun() throws Exception {
        orders.create("moving", 9);
        orders.trim("moving", 1);
        Uuid id = orders.id("moving");
        JsonNode planned =
                Orders.json(
                        plan(
                                admin,
                                "moving",
                                "'inPlace': true, 'at': '"
                                        + before("records-deleted", "moving")
                                        + "'"));
        assertThat(planned.at("/plan/review/topics/0/offsetsLeftOut").asLong()).isZero();

        orders.write("moving", 3);
        JsonNode job = Orders.ended(admin, admin.post(run(planned) + "&confirm=moving", ""));

        assertThat(job.at("/failure/message").asText()).contains("nothing was restored");
        assertThat(orders.id("moving")).isEqualTo(id);
    }

    @Test
    void aPlanNamesRecordsThatCameAndWentAfterItsCut() throws Exception {
        orders.create("late", 9);
        Orders.json(admin.post("/api/v1/restore-points?name=late", ""));
        orders.write("late", 9);
        orders.trim("late", 5);

        assertThat(admin.get("/recovery/topics?topic=late&point=late&wait=true").body())
                .contains(
                        "9 offsets come back",
                        "9 later offsets are left out",
                        "6 offsets were written after the cut");
    }

    @Test
    void aTimeLineMakesNoRequestForAPartitionThatNothingHappenedTo() throws Exception {
        orders.create("quiet", 9);
        Orders.json(admin.post("/api/v1/archive/flush?segments=true&topic=quiet", ""));
        Set<String> asked = ConcurrentHashMap.newKeySet();
        ObjectStore watched =
                new ForwardingObjectStore(broker.access().bucket(Priority.READ)) {
                    @Override
                    public ObjectSlice get(String key, ByteRange range)
                            throws ObjectStoreException {
                        asked.add(key);
                        return super.get(key, range);
                    }

                    @Override
                    public List<ObjectInfo> list(String prefix, String startAfter, int maxKeys)
                            throws ObjectStoreException {
                        asked.add(prefix);
                        return super.list(prefix, startAfter, maxKeys);
                    }
                };

        assertThat(Timeline.read(watched, Timeline.Query.ALL).events())
                .anyMatch(event -> "quiet".equals(event.topic()));
        assertThat(PastState.read(watched, Moment.NEWEST_TICK).topics())
                .contains(new PastState.PastTopic("quiet", 3, 9));
        assertThat(asked).isNotEmpty().noneMatch(key -> key.contains("quiet"));
    }

    @Test
    void aRestoreThatStoppedBeforeItsGroupsCanBeContinued() throws Exception {
        orders.create("halted", 30);
        orders.commit("halted-reader", "halted", 7);
        orders.delete("halted");
        String fingerprint =
                Orders.json(plan(admin, "halted", "'undelete': true, 'withGroups': true"))
                        .at("/plan/review/fingerprint")
                        .asText();
        var request =
                new TopicRequest(
                        new TopicRequest.Choice(List.of("halted"), true),
                        null,
                        null,
                        TopicRequest.Naming.OWN,
                        true,
                        0);
        Orders.json(
                admin.post(
                        ReviewedRestoreRoutes.RUN_PATH + "?run=halted&fingerprint=" + fingerprint,
                        new ObjectMapper().writeValueAsString(request)));
        assertThat(orders.committed("halted-reader", "halted")).isEmpty();
        assertThat(admin.get("/recovery?wait=true").body())
                .contains("The restore of halted is not finished");

        JsonNode job = Orders.ended(admin, admin.form("/recovery/continue", "run", "halted"));

        assertThat(job.at("/result/whole").asBoolean()).as(job.toString()).isTrue();
        assertThat(orders.committed("halted-reader", "halted")).contains(7L);
        assertThat(admin.json(API + "/unfinished").path("restores")).isEmpty();
    }

    @Test
    void aTopicThatWasJustDeletedIsListedAndComesBack() throws Exception {
        broker.createTopic("brief", Orders.PARTITIONS);
        orders.write("brief", 12);
        Set<String> before = orders.read("brief");
        orders.delete("brief");
        assertThat(admin.json(API + "/deleted-topics").findValuesAsText("topic")).contains("brief");

        JsonNode job = Orders.ended(admin, admin.form("/recovery/undelete", "topic", "brief"));

        assertThat(job.path("state").asText()).as(job.toString()).isEqualTo("DONE");
        assertThat(orders.read("brief")).isEqualTo(before);
    }

    @Test
    @Tag("long")
    void aPlanThatLacksRecordsSaysSoAndCannotBeRun(@TempDir Path own) throws Exception {
        try (ConsoleBroker damaged = ConsoleBroker.start(own, Map.of())) {
            Orders written = new Orders(damaged);
            written.create("damaged", 9);
            written.loseNewestJournal(own.resolve("bucket"), "damaged");

            JsonNode planned = Orders.json(plan(damaged.anonymous(), "damaged", "'as': 'copy'"));

            assertThat(planned.at("/plan/review/lost")).isNotEmpty();
            assertThat(planned.hasNonNull("offer")).isFalse();
            assertThat(
                            damaged.anonymous()
                                    .get("/recovery/topics?topic=damaged&beside=true&wait=true")
                                    .body())
                    .contains("This cannot be restored")
                    .doesNotContain("/recovery/run");
        }
    }

    @Test
    @Tag("long")
    @Tag("every-run")
    void aUserSeesAndRestoresOnlyWhatItsRightsCover() throws Exception {
        orders.create("mine", 9);
        orders.create("secret-topic", 9);
        orders.commit("secret-group", "mine", 2);
        orders.commit("secret-group", "mine", 1);
        orders.delete("secret-topic");
        broker.addUser("ann");
        Caller ann = broker.as("ann");
        broker.allow("ann", AclOperation.READ, ResourceType.TOPIC, "mine");
        assertThat(
                        List.of(
                                ann.get("/recovery"),
                                ann.get(API + "/timeline"),
                                ann.get(API + "/rehearsals"),
                                plan(ann, "mine", "'as': 'copy'")))
                .allMatch(answer -> answer.statusCode() == 403);
        broker.allow("ann", AclOperation.ALTER, ResourceType.CLUSTER, "kafka-cluster");
        broker.allow("ann", AclOperation.CREATE, ResourceType.TOPIC, "mine-copy");
        broker.allow("ann", AclOperation.READ, ResourceType.TOPIC, "missing");
        broker.allow("ann", AclOperation.CREATE, ResourceType.TOPIC, "mine");

        for (String path :
                List.of(
                        "/recovery?wait=true",
                        "/recovery/deleted?wait=true",
                        "/recovery/moment?wait=true",
                        "/recovery/moment?wait=true&groups=true",
                        "/recovery/topics?wait=true&topic=missing",
                        API + "/timeline",
                        API + "/deleted-topics",
                        API + "/moment")) {
            HttpResponse<String> answer = ann.get(path);
            assertThat(answer.statusCode()).as(path).isEqualTo(200);
            assertThat(answer.body()).as(path).doesNotContain("secret-");
        }
        assertThat(plan(ann, "secret-topic", "'undelete': true, 'as': 'mine-copy'").body())
                .contains("Read on topic secret-topic");
        assertThat(
                        ann.post(
                                        API + "/groups/plan",
                                        "{\"groups\": [\"secret-group\"], \"at\": \"now\"}")
                                .statusCode())
                .isEqualTo(403);
        assertThat(plan(ann, "secret*", "'as': 'mine-copy'").statusCode()).isEqualTo(400);
        assertThat(plan(ann, "mine", "'as': 'other'").body()).contains("Create on topic other");
        assertThat(plan(ann, "mine", "'inPlace': true, 'at': 'now'").body())
                .contains("Delete on topic mine");
        broker.allow("ann", AclOperation.DELETE, ResourceType.TOPIC, "mine");
        assertThat(plan(ann, "mine", "'inPlace': true, 'at': 'now'").body())
                .contains("offsets of other groups")
                .doesNotContain("secret-");
        assertThat(
                        ann.post(run(Orders.json(plan(admin, "mine", "'as': 'other'"))), "")
                                .statusCode())
                .isEqualTo(404);
        assertThat(
                        Orders.ended(
                                        ann,
                                        ann.post(
                                                run(
                                                        Orders.json(
                                                                plan(
                                                                        ann,
                                                                        "mine",
                                                                        "'as': 'mine-copy'"))),
                                                ""))
                                .path("state")
                                .asText())
                .isEqualTo("DONE");
    }
}
