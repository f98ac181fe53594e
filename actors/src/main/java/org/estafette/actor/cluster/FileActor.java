package org.estafette.actor.cluster;

import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.estafette.actor.control.Actors;
import org.estafette.actor.protocol.FileMessage;
import org.estafette.training.files.FileSource;

/** Serves the run's files to members, piece by piece. It keeps nothing between two requests. */
final class FileActor {
  /** Its name below the guardian of each node that can host the server. */
  static final String NAME = "files";

  private FileActor() {}

  static void spawn(ActorContext<?> guardian, FileSource files) {
    Behavior<FileMessage.Read> serving =
        Actors.handling(read -> read.replyTo().tell(answer(files, read)));
    // Not on the threads for checkpoints and validation, which may be busy for minutes.
    guardian.spawn(serving, NAME, DispatcherSelector.blocking());
  }

  private static FileMessage.Piece answer(FileSource files, FileMessage.Read read) {
    try {
      return new FileMessage.Piece(
          piece(files, String.valueOf(read.name()), read.from()), "", false);
    } catch (IOException e) {
      return new FileMessage.Piece(
          new byte[0], String.valueOf(e.getMessage()), e instanceof FileNotFoundException);
    }
  }

  private static byte[] piece(FileSource files, String name, long from) throws IOException {
    return switch (name) {
      case FileMessage.MANIFEST -> piece(files.manifest(), from);
      case FileMessage.STAMPS -> piece(files.stamps().getBytes(StandardCharsets.UTF_8), from);
      default -> {
        try (InputStream in = files.open(name, from)) {
          yield in.readNBytes(FileMessage.PIECE_BYTES);
        }
      }
    };
  }

  private static byte[] piece(byte[] whole, long from) {
    int start = Math.clamp(from, 0, whole.length);
    return Arrays.copyOfRange(
        whole, start, Math.min(whole.length, start + FileMessage.PIECE_BYTES));
  }
}
