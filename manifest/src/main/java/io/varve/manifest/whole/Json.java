// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.whole;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;

/// The mappers for records as JSON. Nobody may configure them further. Thread-safe.
public final class Json {
    /// Refuses a field that the record does not have: for input from people.
    public static final ObjectMapper STRICT = new ObjectMapper();

    /// Passes over fields that a later version adds.
    public static final ObjectMapper LENIENT =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private Json() {}
}
