package org.estafette.actor.protocol;

import akka.actor.typed.ActorRef;

/** The messages by which a member fetches the run's files, in pieces and several at a time. */
public sealed interface FileMessage extends ControlMessage {
  /**
   * The size of a piece; only the last is shorter. Other control messages can pass between two
   * pieces, and the serializer would compress a larger one.
   */
  int PIECE_BYTES = 31 << 10;

  String MANIFEST = "manifest";

  /** The name of the files' stamps, by which a node on the same disk recognises the files. */
  String STAMPS = "stamps";

  /**
   * Asks for a piece.
   *
   * @param name a file's SHA-256, {@link #MANIFEST} or {@link #STAMPS}
   */
  record Read(String name, long from, ActorRef<Piece> replyTo) implements FileMessage {}

  /**
   * Answers a {@link Read}.
   *
   * @param failure why there are no bytes; empty if there are
   * @param permanent whether asking again cannot help
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Piece(byte[] bytes, String failure, boolean permanent) implements FileMessage {}
}
