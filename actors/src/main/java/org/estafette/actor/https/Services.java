package org.estafette.actor.https;

import java.io.IOException;
import java.util.Map;
import java.util.function.BiConsumer;
import org.estafette.training.files.FileSource;

/**
 * All that the port offers, and only to the holders of an invitation.
 *
 * @param calls small requests, by name
 * @param sockets takes over each new WebSocket; must not block
 */
public record Services(
    Map<String, Call> calls, FileSource files, BiConsumer<Caller, MessageSocket> sockets) {
  /** Answers a request. It may block for some seconds. */
  @FunctionalInterface
  public interface Call {
    /**
     * @throws IOException to refuse; the caller gets its message
     */
    byte[] answer(Caller caller, byte[] request) throws IOException;
  }
}
