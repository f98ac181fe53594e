package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.estafette.actor.protocol.FileMessage;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.files.FileSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Files between actor systems in this JVM. */
@Timeout(120)
@Tag("system")
final class MemberFilesTest {
  private final List<ActorSystem<Void>> systems = new ArrayList<>();

  /** Has one file, which is also its manifest. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record OneFile(byte[] manifest) implements FileSource {
    @Override
    public InputStream open(String sha256, long from) throws IOException {
      if (!sha256.equals("file")) {
        throw new FileNotFoundException("no such file");
      }
      return new ByteArrayInputStream(manifest, (int) from, manifest.length);
    }
  }

  @AfterEach
  void end() {
    systems.forEach(ActorSystem::terminate);
    systems.forEach(system -> system.getWhenTerminated().toCompletableFuture().join());
  }

  private ActorSystem<Void> start(@Nullable FileSource files) {
    CompletableFuture<Boolean> ready = new CompletableFuture<>();
    Behavior<Void> guardian =
        Behaviors.setup(context -> {
          if (files != null) {
            FileActor.spawn(context, files);
          }
          ready.complete(true);
          return Behaviors.empty();
        });
    var config =
        ConfigReader.read(null, Map.of("akka.loglevel", "WARNING", "security.open", "true"));
    systems.add(NodeActorSystem.start(guardian, config, "127.0.0.1", 0, List.of("worker")));
    ready.join();
    return systems.getLast();
  }

  private static String address(ActorSystem<?> system) {
    return "127.0.0.1:" + system.address().port().get();
  }

  @Test
  void shouldFetchFromWhicheverNodeHasTheServer() throws IOException {
    byte[] content = new byte[20 * FileMessage.PIECE_BYTES];
    new Random(1).nextBytes(content);
    ActorSystem<Void> node = start(null);
    AtomicReference<String> server = new AtomicReference<>(address(start(new OneFile(content))));
    FileSource files = new MemberFiles(node, server::get);
    assertThat(files.manifest()).isEqualTo(content);
    assertThat(files.open("file", 5).readAllBytes())
        .isEqualTo(Arrays.copyOfRange(content, 5, content.length));
    assertThatThrownBy(() -> files.open("other", 0).read())
        .isInstanceOf(FileNotFoundException.class);

    server.set(address(start(new OneFile(new byte[] {1, 2}))));
    assertThat(files.open("file", 0).readAllBytes()).containsExactly(1, 2);

    server.set(address(start(null)));
    assertThatThrownBy(files::manifest).hasMessage("the coordinator does not answer");
  }

  @Test
  void shouldAskAheadOfTheReaderButNoFurtherThanTheWindow() throws IOException {
    AtomicLong asked = new AtomicLong();
    var piece = new FileMessage.Piece(new byte[FileMessage.PIECE_BYTES], "", false);
    try (InputStream in =
        new PieceStream(
            0,
            _ -> {
              asked.incrementAndGet();
              return CompletableFuture.completedFuture(piece);
            })) {
      in.skipNBytes(500L * FileMessage.PIECE_BYTES);
    }
    assertThat(asked.get() - 500).isBetween(10L, (long) PieceStream.MAX_WINDOW);
  }
}
