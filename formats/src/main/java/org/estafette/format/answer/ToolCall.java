package org.estafette.format.answer;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * A call that a server would run.
 *
 * @param arguments an object, equal to any other that differs only in spelling
 */
public record ToolCall(String name, JsonNode arguments) {}
