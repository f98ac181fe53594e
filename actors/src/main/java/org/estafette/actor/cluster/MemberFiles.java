package org.estafette.actor.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.AskPattern;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Supplier;
import org.estafette.actor.protocol.FileMessage;
import org.estafette.training.files.FileManifest;
import org.estafette.training.files.FileSource;
import org.jspecify.annotations.Nullable;

/** The files of a run as a member gets them: over the cluster's own connection. */
final class MemberFiles implements FileSource {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private record Found(String address, ActorRef<FileMessage.Read> actor) {}

  private final ActorSystem<?> system;
  private final Supplier<String> server;
  private volatile @Nullable Found found;

  /**
   * This node need not be a member.
   *
   * @param server gives the {@code host:port} of the server's node, which changes with a failover
   */
  MemberFiles(ActorSystem<?> system, Supplier<String> server) {
    this.system = system;
    this.server = server;
  }

  private Found lookUp(String address) throws IOException {
    String path = "akka://" + system.name() + "@" + address + "/user/" + FileActor.NAME;
    var actor =
        PieceStream.await(Adapter.toClassic(system).actorSelection(path).resolveOne(TIMEOUT));
    Found at = new Found(address, Adapter.toTyped(actor));
    found = at;
    return at;
  }

  @Override
  public byte[] manifest() throws IOException {
    try (InputStream in = open(FileMessage.MANIFEST, 0)) {
      return in.readNBytes(FileManifest.MAX_BYTES + 1); // Parsing refuses the one too many.
    }
  }

  @Override
  public String stamps() throws IOException {
    try (InputStream in = open(FileMessage.STAMPS, 0)) {
      return new String(in.readNBytes(FileMessage.PIECE_BYTES - 1), StandardCharsets.UTF_8);
    }
  }

  @Override
  public InputStream open(String name, long from) throws IOException {
    String address = server.get();
    Found last = found;
    Found at = last != null && last.address().equals(address) ? last : lookUp(address);
    return new PieceStream(
        from,
        offset ->
            AskPattern.ask(
                at.actor(),
                replyTo -> new FileMessage.Read(name, offset, replyTo),
                TIMEOUT,
                system.scheduler()));
  }
}
