package org.estafette.algorithm.path.modules;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.estafette.algorithm.Packet;

/** What the coordinator and a module server say to each other, as the heads of packets. */
sealed interface ModuleMessage {
  /** Among a module's states, the one that has had all steps so far. */
  long NEWEST = 0;

  /** Drops all modules. The server's answers name this session from then on. */
  record Begin(long session) implements ModuleMessage {}

  /** Gives the server a module of that many elements. */
  record Hold(int module, long length) implements ModuleMessage {}

  /** The payload is a piece of the vector that the next {@link Write} or {@link Apply} uses. */
  record Piece(long offset) implements ModuleMessage {}

  record Write(int module, long version, String vector) implements ModuleMessage {}

  record Apply(int module, double weight) implements ModuleMessage {}

  /**
   * Asks for {@link Values}.
   *
   * @param snapshot {@link #NEWEST}, or the number of a {@link Keep}
   */
  record Read(long request, long snapshot, int module, String vector) implements ModuleMessage {}

  /** Takes a snapshot. */
  record Keep(long snapshot, List<String> vectors) implements ModuleMessage {}

  /** Closes a snapshot. */
  record Forget(long snapshot) implements ModuleMessage {}

  /** Answers a {@link Piece}. */
  record Received(long session, long elements) implements ModuleMessage {}

  /** The payload is a piece of the vector that a {@link Read} asked for. */
  record Values(long session, long request, long offset) implements ModuleMessage {}

  /** The server would like to leave. */
  record Leaving() implements ModuleMessage {}

  /** The server's modules are not needed any more, so it may leave. */
  record Farewell() implements ModuleMessage {}

  default byte[] head() {
    ByteBuffer b = ByteBuffer.allocate(Packet.MAX_HEAD);
    switch (this) {
      case Begin m -> b.put((byte) 1).putLong(m.session());
      case Hold m -> b.put((byte) 2).putInt(m.module()).putLong(m.length());
      case Piece m -> b.put((byte) 3).putLong(m.offset());
      case Write m -> b.put((byte) 4).putInt(m.module()).putLong(m.version()).put(utf8(m.vector()));
      case Apply m -> b.put((byte) 5).putInt(m.module()).putDouble(m.weight());
      case Read m ->
          b.put((byte) 6)
              .putLong(m.request())
              .putLong(m.snapshot())
              .putInt(m.module())
              .put(utf8(m.vector()));
      case Keep m ->
          b.put((byte) 7).putLong(m.snapshot()).put(utf8(String.join("\n", m.vectors())));
      case Forget m -> b.put((byte) 8).putLong(m.snapshot());
      case Received m -> b.put((byte) 9).putLong(m.session()).putLong(m.elements());
      case Values m ->
          b.put((byte) 10).putLong(m.session()).putLong(m.request()).putLong(m.offset());
      case Leaving m -> b.put((byte) 11);
      case Farewell m -> b.put((byte) 12);
    }
    return Arrays.copyOf(b.array(), b.position());
  }

  /**
   * Reads a head.
   *
   * @throws IllegalArgumentException if it is none of these messages
   */
  static ModuleMessage of(byte[] head) {
    ByteBuffer b = ByteBuffer.wrap(head);
    try {
      return switch (b.get()) {
        case 1 -> new Begin(b.getLong());
        case 2 -> new Hold(b.getInt(), b.getLong());
        case 3 -> new Piece(b.getLong());
        case 4 -> new Write(b.getInt(), b.getLong(), rest(b));
        case 5 -> new Apply(b.getInt(), b.getDouble());
        case 6 -> new Read(b.getLong(), b.getLong(), b.getInt(), rest(b));
        case 7 -> new Keep(b.getLong(), rest(b).lines().toList());
        case 8 -> new Forget(b.getLong());
        case 9 -> new Received(b.getLong(), b.getLong());
        case 10 -> new Values(b.getLong(), b.getLong(), b.getLong());
        case 11 -> new Leaving();
        case 12 -> new Farewell();
        default ->
            throw new IllegalArgumentException(
                "a message about modules of kind " + head[0] + " (expected 1 to 12)");
      };
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException(
          "a message about modules of " + head.length + " bytes (expected more)", e);
    }
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String rest(ByteBuffer b) {
    return StandardCharsets.UTF_8.decode(b).toString();
  }
}
