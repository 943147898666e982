// SPDX-License-Identifier: Apache-2.0
package io.varve.console.brokers;

import io.varve.admin.CommandFailure;
import io.varve.admin.cluster.Attempt;
import io.varve.admin.cluster.BrokerRow;
import io.varve.admin.cluster.Drains;
import io.varve.admin.cluster.Moves;
import io.varve.admin.cluster.Moves.Move;
import io.varve.admin.cluster.Survey;
import io.varve.broker.http.AdminView.ShardState;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.console.site.Paging;
import io.varve.console.site.Show;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/// The brokers page, its actions and their JSON. The released routes drain and undrain. Stateless.
public final class Brokers {
    private static final String PATH = "/brokers";

    /// Every registered broker and every shard.
    public record BrokerList(List<BrokerRow> brokers, List<ShardState> shards) {}

    /// Partitions with their brokers before and after.
    public record MoveList(List<Move> moves) {}

    /// @param moves one page of them
    /// @param rows the brokers that give or get partitions to lead
    public record BalancePage(List<Move> moves, Paging paging, List<Change> rows) {}

    /// How many partitions a broker gives away and gets.
    public record Change(int broker, long gives, long gets) {}

    private Brokers() {}

    public static List<Route> routes(Site site) {
        return List.of(
                site.page(PATH, visit -> visit.render("brokers/brokers", page(visit))),
                site.page(
                        PATH + "/balance",
                        visit -> visit.render("brokers/balance", balancePage(visit))),
                site.form(
                        PATH + "/balance",
                        visit ->
                                visit.done(
                                        PATH,
                                        "Moving "
                                                + Show.count(
                                                        balance(visit).moves().size(), "partition")
                                                + ".")),
                site.form(PATH + "/{broker}/drain", Brokers::drain),
                site.form(
                        PATH + "/{broker}/undrain",
                        visit ->
                                visit.done(
                                        PATH,
                                        "Broker "
                                                + drains(visit).undrain(broker(visit)).broker()
                                                + " may carry shards again.")),
                site.form(
                        PATH + "/{broker}/forget",
                        visit ->
                                visit.done(
                                        PATH,
                                        "The cluster has forgotten broker "
                                                + drains(visit).forget(broker(visit)).broker()
                                                + ".")),
                site.get(
                                "/api/v1/brokers",
                                visit -> {
                                    Survey survey = survey(visit);
                                    return new BrokerList(
                                            BrokerRow.of(survey), survey.state().shards());
                                })
                        .describe(
                                "Every broker with its disk, memory and certificates, and every shard",
                                BrokerList.class),
                site.get(
                                "/api/v1/brokers/{broker}/drain",
                                visit -> drains(visit).status(broker(visit)))
                        .describe(
                                "What a broker still carries, and what its drain waits for",
                                Drains.Drain.class),
                site.post(
                                "/api/v1/brokers/{broker}/forget",
                                visit -> drains(visit).forget(broker(visit)))
                        .describe(
                                "Removes a drained and stopped broker from the cluster",
                                Drains.Forgotten.class),
                site.get("/api/v1/balance", visit -> new MoveList(plan(visit)))
                        .describe(
                                "The moves after which every broker leads as many partitions as any other",
                                MoveList.class),
                site.post("/api/v1/balance", Brokers::balance)
                        .describe("Begins these moves", MoveList.class),
                site.get(
                                "/api/v1/moves",
                                visit -> {
                                    try (Moves moves = new Moves(visit.cluster())) {
                                        return new MoveList(moves.running());
                                    }
                                })
                        .describe("The moves of partitions that are not done", MoveList.class));
    }

    private static Survey survey(Visit visit) throws CommandFailure, InterruptedException {
        visit.user().requireOnCluster(AclOperation.DESCRIBE);
        return Survey.of(visit.cluster().brokers(), Survey.PAGE_LIMIT);
    }

    private static Drains drains(Visit visit) throws CommandFailure, InterruptedException {
        return new Drains(visit.cluster());
    }

    private static int broker(Visit visit) throws CommandFailure {
        String id = visit.variable(0);
        try {
            return Integer.parseInt(id);
        } catch (NumberFormatException e) {
            throw new CommandFailure(
                    new Failure(
                            "not a node id",
                            "broker=" + id,
                            "give a number from the list of brokers"),
                    e);
        }
    }

    private static BrokersPage page(Visit visit) throws CommandFailure, InterruptedException {
        Survey survey = survey(visit);
        List<BrokerRow> rows = BrokerRow.of(survey);
        Drains drains = drains(visit);
        List<Integer> drained =
                rows.stream().filter(row -> row.broker().drained()).map(BrokerRow::id).toList();
        long chosen = visit.number("broker", 0, Integer.MAX_VALUE, -1);
        Paging paging = Paging.of(visit, survey.state().shards().size());
        return new BrokersPage(
                rows,
                paging.rowsOf(survey.state().shards()),
                paging,
                Attempt.values(Attempt.each(drained, Survey.PAGE_LIMIT, drains::status)),
                rows.stream()
                        .filter(row -> row.details() != null)
                        .min(Comparator.comparing(row -> row.id() != chosen))
                        .orElse(null),
                (int) visit.number("carried", 0, Integer.MAX_VALUE, 0),
                visit.user().mayOnCluster(AclOperation.ALTER));
    }

    private static HttpAnswer drain(Visit visit) throws CommandFailure, InterruptedException {
        Drains.Drain drain = drains(visit).begin(broker(visit));
        return visit.done(
                Show.link(PATH, "carried", drain.shards().size()),
                "The drain of broker " + drain.broker() + " has begun.");
    }

    private static List<Move> plan(Visit visit) throws CommandFailure, InterruptedException {
        try (Moves moves = new Moves(visit.cluster())) {
            return moves.planBalance();
        }
    }

    private static BalancePage balancePage(Visit visit)
            throws CommandFailure, InterruptedException {
        List<Move> moves = plan(visit);
        Map<Integer, Long> gives =
                moves.stream()
                        .collect(
                                Collectors.groupingBy(
                                        move -> move.from().getFirst(), Collectors.counting()));
        Map<Integer, Long> gets =
                moves.stream()
                        .collect(
                                Collectors.groupingBy(
                                        move -> move.to().getFirst(), Collectors.counting()));
        Paging paging = Paging.of(visit, moves.size());
        return new BalancePage(
                paging.rowsOf(moves),
                paging,
                Stream.concat(gives.keySet().stream(), gets.keySet().stream())
                        .distinct()
                        .sorted()
                        .map(broker ->
                                new Change(
                                        broker,
                                        gives.getOrDefault(broker, 0L),
                                        gets.getOrDefault(broker, 0L)))
                        .toList());
    }

    private static MoveList balance(Visit visit) throws CommandFailure, InterruptedException {
        visit.user().requireOnCluster(AclOperation.ALTER);
        try (Moves moves = new Moves(visit.cluster())) {
            List<Move> plan = moves.planBalance();
            moves.begin(plan);
            return new MoveList(plan);
        }
    }
}
