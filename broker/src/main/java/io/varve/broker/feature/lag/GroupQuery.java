// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

/// Which groups are wanted. An empty text matches all.
///
/// @param search a part of the name, in any case
/// @param state as `Stable`
/// @param topic groups with offsets in it; their lag is that in this topic alone
/// @param limit how many, from the first of the order on
public record GroupQuery(
        String search, String state, String topic, GroupOrder order, boolean reversed, int limit) {
    /// The first groups of an order.
    public static GroupQuery first(GroupOrder order, int limit) {
        return new GroupQuery("", "", "", order, false, limit);
    }
}
