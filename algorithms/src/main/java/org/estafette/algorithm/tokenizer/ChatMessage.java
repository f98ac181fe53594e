package org.estafette.algorithm.tokenizer;

import org.apiguardian.api.API;

/**
 * One message of a conversation.
 *
 * @param role the author: "system", "user" or "assistant"
 * @param content the text
 */
@API(status = API.Status.STABLE)
public record ChatMessage(String role, String content) {}
