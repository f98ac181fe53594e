package org.estafette.training.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.estafette.platform.Platform;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ListenerTest {
  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void closeSockets() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  private Socket connect(Listener listener, String text) throws IOException {
    URI address = URI.create(listener.address());
    Socket socket = new Socket(address.getHost(), address.getPort());
    sockets.add(socket);
    socket.getOutputStream().write(text.getBytes(US_ASCII));
    return socket;
  }

  private static String token(Listener listener) {
    return URI.create(listener.address()).getPath().substring(1);
  }

  private static FutureTask<String> firstMessage(Listener listener) {
    FutureTask<String> task =
        new FutureTask<>(() -> {
          try (ProcessLink link = new ProcessLink(listener.accept())) {
            return link.receive(60).toString();
          }
        });
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  @Test
  void shouldAcceptOnlyTheConnectionWithItsOwnToken() throws Exception {
    try (Listener listener = TcpListener.open();
        Listener other = TcpListener.open()) {
      FutureTask<String> first = firstMessage(listener);
      Socket silent = connect(listener, "");
      connect(listener, "half").close();
      assertThat(connect(listener, token(other) + "\n").getInputStream().read()).isEqualTo(-1);
      String token = token(listener);
      Socket own = connect(listener, token.substring(0, 9));
      own.getOutputStream().write((token.substring(9) + "\n{\"join\":1}\n").getBytes(US_ASCII));
      assertThat(first.get()).isEqualTo("{\"join\":1}");
      assertThat(silent.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void shouldDropTheOldestOfTooManySilentConnections() throws Exception {
    try (Listener listener = TcpListener.open()) {
      FutureTask<String> first = firstMessage(listener);
      for (int i = 0; i <= TcpListener.MAX_WAITING; i++) {
        connect(listener, "");
      }
      assertThat(sockets.getFirst().getInputStream().read()).isEqualTo(-1);
      connect(listener, token(listener) + "\n{}\n");
      assertThat(first.get()).isEqualTo("{}");
    }
  }

  @Test
  void shouldStopWaitingWhenItIsClosed() throws IOException {
    FutureTask<String> first;
    try (Listener listener = TcpListener.open()) {
      first = firstMessage(listener);
      // Once this one is refused, the listener is waiting.
      assertThat(connect(listener, "x".repeat(65)).getInputStream().read()).isEqualTo(-1);
    }
    assertThatThrownBy(first::get).hasCauseInstanceOf(IOException.class);
  }

  @Test
  void shouldUseTcpByDefaultOnlyWhereAScriptCannotReachAUnixSocket() throws IOException {
    try (Listener linux = Listener.open(Platform.LINUX_X86_64, "");
        Listener windows = Listener.open(Platform.WINDOWS_X86_64, "")) {
      assertThat(Path.of(linux.address())).hasFileName("worker");
      assertThat(windows.address()).matches("tcp://127\\.0\\.0\\.1:\\d+/[0-9a-f]{64}");
    }
  }

  @Test
  void shouldRefuseATransportThatCannotWork() {
    assertThatThrownBy(() -> Listener.open(Platform.WINDOWS_X86_64, "unix"))
        .hasMessageContaining("a Unix socket for a training process cannot work on windows-x86_64");
    assertThatThrownBy(() -> Listener.open(Platform.LINUX_X86_64, "udp"))
        .hasMessage("ESTAFETTE_TRANSPORT=udp (expected unix or tcp)");
  }
}
