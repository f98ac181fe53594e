package org.estafette.bench.engine;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;

/** Forwards to a port of this machine. All connections share one rate in each direction. */
final class SlowLink implements AutoCloseable {
  private static final int PIECE_BYTES = 1 << 16;

  /** Lets a thread that woke up late catch up. */
  private static final long BURST_NANOS = 5_000_000;

  private final ServerSocket entrance = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final double nanosPerByte;

  SlowLink(int target, double megabits) throws IOException {
    nanosPerByte = 8e3 / megabits;
    Thread.ofPlatform().daemon().start(() -> accept(target));
  }

  int port() {
    return entrance.getLocalPort();
  }

  private void accept(int target) {
    Direction up = new Direction();
    Direction down = new Direction();
    while (!entrance.isClosed()) {
      try {
        Socket client = entrance.accept();
        Thread.ofPlatform().daemon().start(() -> connect(client, target, up, down));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private static void connect(Socket client, int target, Direction up, Direction down) {
    try (client;
        Socket server = new Socket(InetAddress.getLoopbackAddress(), target)) {
      Thread.ofPlatform().daemon().start(() -> up.carry(client, server));
      down.carry(server, client);
    } catch (IOException refused) {
      // The client sees its connection end.
    }
  }

  private final class Direction {
    private long freeAt = System.nanoTime();

    void carry(Socket from, Socket to) {
      byte[] piece = new byte[PIECE_BYTES];
      try (to) {
        to.setTcpNoDelay(true);
        InputStream in = from.getInputStream();
        for (int bytes = in.read(piece); bytes > 0; bytes = in.read(piece)) {
          Thread.sleep(reserve(bytes));
          to.getOutputStream().write(piece, 0, bytes);
        }
      } catch (IOException | InterruptedException ended) {
        // The other side sees its connection end.
      }
    }

    private synchronized Duration reserve(int bytes) {
      long now = System.nanoTime();
      freeAt = Math.max(freeAt, now - BURST_NANOS) + (long) (bytes * nanosPerByte);
      return Duration.ofNanos(freeAt - now);
    }
  }

  @Override
  public void close() throws IOException {
    entrance.close();
  }
}
