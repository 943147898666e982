// SPDX-License-Identifier: Apache-2.0
package io.varve.console.site;

import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import java.util.List;

/// A failure as a page or the API tells it.
///
/// @param remedy what to do; may be empty
public record Problem(int status, String message, String remedy, List<String> details) {

    public static Problem of(Exception e) {
        CommandFailure failure =
                e instanceof CommandFailure own
                        ? own
                        : new CommandFailure(String.valueOf(e.getMessage()), e);
        Failure told = failure.failure();
        String otherwise =
                switch (failure.kind()) {
                    case DENIED -> "ask an administrator for an ACL";
                    case UNAVAILABLE -> "try again in a moment";
                    case INVALID, NOT_FOUND, CONFLICT -> "";
                };
        return new Problem(
                failure.kind().status(),
                told.message(),
                told.remedy().isEmpty() ? otherwise : told.remedy(),
                failure.details());
    }

    public String title() {
        return switch (status) {
            case 403 -> "Not allowed";
            case 404 -> "Not found";
            case 503 -> "No answer";
            default -> "Not done";
        };
    }
}
