// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.access;

import io.varve.admin.ByteSize;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.Nearest;
import io.varve.recovery.Failure;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaFilter;

/// Lists, sets and removes quotas. Owner: one command or one request.
public final class Quotas {
    /// Kafka's keys.
    public static final List<String> KEYS =
            List.of(
                    "producer_byte_rate",
                    "consumer_byte_rate",
                    "request_percentage",
                    "controller_mutation_rate",
                    "connection_creation_rate");

    private static final Pattern AMOUNT =
            Pattern.compile(
                    "(\\d{1,19}(?:\\.\\d{1,9})?) ?(?:([KMG])(i?)B|B)?(?:/s)?%?",
                    Pattern.CASE_INSENSITIVE);

    private final Cluster cluster;
    private final Admin admin;

    /// One limit.
    ///
    /// @param key one of [#KEYS]
    public record Quota(QuotaOwner owner, String key, BigDecimal value) {
        /// With its unit.
        public String text() {
            return switch (key) {
                case "producer_byte_rate", "consumer_byte_rate" ->
                        ByteSize.text(value.longValue()) + "/s";
                case "request_percentage" -> value.toPlainString() + " %";
                default -> value.toPlainString() + "/s";
            };
        }
    }

    public Quotas(Cluster cluster, Admin admin) {
        this.cluster = cluster;
        this.admin = admin;
    }

    /// @param filter only owners with these names
    public List<Quota> list(QuotaOwner filter) throws CommandFailure {
        List<Quota> quotas = new ArrayList<>();
        Rights.ask(
                        cluster,
                        "cannot list quotas",
                        "DescribeConfigs",
                        admin.describeClientQuotas(ClientQuotaFilter.all()).entities())
                .forEach((entity, values) ->
                        values.forEach((key, value) ->
                                quotas.add(
                                        new Quota(
                                                QuotaOwner.of(entity),
                                                key,
                                                plain(BigDecimal.valueOf(value))))));
        return quotas.stream()
                .filter(quota -> quota.owner().fits(filter))
                .sorted(
                        Comparator.comparing((Quota quota) -> quota.owner().text())
                                .thenComparingInt(quota -> KEYS.indexOf(quota.key())))
                .toList();
    }

    private static BigDecimal plain(BigDecimal number) {
        return new BigDecimal(number.stripTrailingZeros().toPlainString());
    }

    /// Other quotas of the owner stay.
    ///
    /// @param values numbers by key; bytes may have a unit, as `10MiB`
    /// @param dryRun the cluster only checks it
    public List<Quota> set(QuotaOwner owner, Map<String, String> values, boolean dryRun)
            throws CommandFailure {
        owner.requireEffect();
        if (values.isEmpty()) {
            throw new CommandFailure(
                    new Failure("no quota is given", "use one of " + String.join(", ", KEYS)));
        }
        List<Quota> quotas = new ArrayList<>();
        for (Map.Entry<String, String> value : values.entrySet()) {
            String key = key(value.getKey());
            if (key.equals("connection_creation_rate") != (owner.ip() != null)) {
                throw new CommandFailure(
                        new Failure(
                                key + " is no quota for " + owner.text(),
                                "addresses have connection_creation_rate, users and client ids the others"));
            }
            quotas.add(new Quota(owner, key, amount(key, String.valueOf(value.getValue()))));
        }
        alter(
                owner,
                quotas.stream()
                        .map(quota ->
                                new ClientQuotaAlteration.Op(
                                        quota.key(), quota.value().doubleValue()))
                        .toList(),
                dryRun);
        return quotas;
    }

    /// The quotas of exactly this owner.
    ///
    /// @param keys none: all
    /// @throws CommandFailure also when there is none
    public List<Quota> find(QuotaOwner owner, List<String> keys) throws CommandFailure {
        owner.requireSomebody();
        List<String> wanted = new ArrayList<>();
        for (String key : keys) {
            wanted.add(key(key));
        }
        List<Quota> found =
                list(owner).stream()
                        .filter(quota ->
                                quota.owner().equals(owner)
                                        && (wanted.isEmpty() || wanted.contains(quota.key())))
                        .toList();
        if (found.isEmpty()) {
            throw new CommandFailure(
                    CommandFailure.Kind.NOT_FOUND,
                    new Failure(
                            "no such quota for " + owner.text(),
                            "the list of quotas shows what there is"));
        }
        return found;
    }

    /// @param quotas what [#find] gave
    public void remove(List<Quota> quotas) throws CommandFailure {
        alter(
                quotas.getFirst().owner(),
                quotas.stream()
                        .map(quota -> new ClientQuotaAlteration.Op(quota.key(), null))
                        .toList(),
                false);
    }

    private void alter(QuotaOwner owner, List<ClientQuotaAlteration.Op> changes, boolean dryRun)
            throws CommandFailure {
        var _ =
                Rights.ask(
                        cluster,
                        "cannot change the quotas of " + owner.text(),
                        "AlterConfigs",
                        admin.alterClientQuotas(
                                        List.of(new ClientQuotaAlteration(owner.entity(), changes)),
                                        new AlterClientQuotasOptions().validateOnly(dryRun))
                                .all()
                                .thenApply(_ -> true));
    }

    private static String key(String written) throws CommandFailure {
        String key = written.strip().toLowerCase(Locale.ROOT).replaceAll("[-.]", "_");
        if (!KEYS.contains(key)) {
            throw Nearest.noSuch("quota", key, KEYS, "use one of " + String.join(", ", KEYS));
        }
        return key;
    }

    private static BigDecimal amount(String key, String text) throws CommandFailure {
        boolean bytes = key.endsWith("_byte_rate");
        Matcher amount = AMOUNT.matcher(text.strip());
        if (!amount.matches()
                || (!bytes && text.toUpperCase(Locale.ROOT).contains("B"))
                || (text.contains("%") && !key.equals("request_percentage"))) {
            throw new CommandFailure(
                    new Failure(
                            "not an amount",
                            key + "=" + text,
                            bytes
                                    ? "write bytes a second, as 1048576, 10MiB or 1.5GB"
                                    : "write a number, as 50 or 2.5"));
        }
        BigDecimal value = new BigDecimal(amount.group(1));
        if (amount.group(2) != null) {
            int power = "KMG".indexOf(amount.group(2).toUpperCase(Locale.ROOT)) + 1;
            value =
                    value.multiply(
                                    BigDecimal.valueOf(amount.group(3).isEmpty() ? 1000 : 1024)
                                            .pow(power))
                            .setScale(0, RoundingMode.HALF_UP);
        }
        if (value.signum() == 0) {
            throw new CommandFailure(
                    new Failure(
                            "a quota must be above 0: " + key + "=" + text,
                            "remove it to lift the limit, or use an ACL to stop a client"));
        }
        return plain(value);
    }
}
