// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.rebuild;

import io.varve.broker.feature.rebuild.RebuildView.RefusedException;
import io.varve.broker.http.AdminView.UnavailableException;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpQuery;
import io.varve.broker.http.Route;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.Service;
import java.util.List;

/// Rebuilds a shard that has lost its majority, for `varve cluster rebuild-shard`. Thread-safe.
public final class RebuildService implements Service {
    private static final String PATH = "/api/v1/shards/{shard}/rebuild";

    private final ShardRebuilds rebuilds;

    public RebuildService(BrokerContext broker) {
        rebuilds = new ShardRebuilds(broker);
    }

    private interface Step {
        Object of(int shard) throws RefusedException, UnavailableException, InterruptedException;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(PATH, query -> answer(query, rebuilds::plan))
                        .describe(
                                "What the rebuild of a lost shard would do",
                                RebuildView.Rebuild.class),
                Route.post(PATH, query -> answer(query, rebuilds::run))
                        .describe(
                                "Rebuild a lost shard from the bucket", RebuildView.Rebuild.class),
                Route.post(PATH + "/finish", query -> answer(query, rebuilds::finish))
                        .describe(
                                "Wait until a rebuilt shard has a leader",
                                RebuildView.Finished.class));
    }

    private static HttpAnswer answer(HttpQuery query, Step step) throws InterruptedException {
        String shard = query.variables().getFirst();
        if (!shard.matches("\\d{1,9}")) {
            return HttpAnswer.error(
                    400,
                    "no such shard: shard=" + shard,
                    "varve cluster shards shows what there is");
        }
        try {
            return HttpAnswer.json(200, step.of(Integer.parseInt(shard)));
        } catch (RefusedException e) {
            return HttpAnswer.error(409, String.valueOf(e.getMessage()), "");
        } catch (UnavailableException e) {
            return HttpAnswer.error(503, String.valueOf(e.getMessage()), "run the command again");
        }
    }
}
