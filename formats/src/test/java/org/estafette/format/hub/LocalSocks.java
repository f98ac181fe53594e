package org.estafette.format.hub;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A SOCKS5 proxy, which leads every connection to one port of this machine. */
public final class LocalSocks implements AutoCloseable {
  /** What was asked for, as host:port. */
  public final List<String> targets = new CopyOnWriteArrayList<>();

  /** The user:password that it wants; empty for none. */
  public volatile String login = "";

  /** Whether it reaches nothing, like a proxy in another network. */
  public volatile boolean refusing;

  private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final int port;

  public LocalSocks(int port) throws IOException {
    this.port = port;
    Thread.startVirtualThread(() -> {
      try {
        while (true) {
          Socket client = server.accept();
          Thread.startVirtualThread(() -> serve(client));
        }
      } catch (IOException closed) {
        // The test is over.
      }
    });
  }

  /** As host:port. */
  public String address() {
    return "127.0.0.1:" + server.getLocalPort();
  }

  private void serve(Socket client) {
    try (client) {
      DataInputStream in = new DataInputStream(client.getInputStream());
      OutputStream out = client.getOutputStream();
      if (in.read() == 5 && version5(in, out)) {
        try (Socket upstream = new Socket(InetAddress.getLoopbackAddress(), port)) {
          Thread.startVirtualThread(() -> {
            try (client) {
              upstream.getInputStream().transferTo(out);
            } catch (IOException ended) {
              // The client sees it.
            }
          });
          in.transferTo(upstream.getOutputStream());
        }
      }
    } catch (IOException ended) {
      // The client sees it.
    }
  }

  private boolean version5(DataInputStream in, OutputStream out) throws IOException {
    in.skipNBytes(in.read());
    out.write(new byte[] {5, (byte) (login.isEmpty() ? 0 : 2)});
    if (!login.isEmpty()) {
      in.skipNBytes(1);
      boolean known = login.equals(counted(in) + ":" + counted(in));
      out.write(new byte[] {1, (byte) (known ? 0 : 1)});
      if (!known) {
        return false;
      }
    }
    in.skipNBytes(3);
    int kind = in.read();
    String host = kind == 3 ? counted(in) : address(in, kind == 1 ? 4 : 16);
    targets.add(host + ":" + in.readUnsignedShort());
    out.write(new byte[] {5, (byte) (refusing ? 4 : 0), 0, 1, 0, 0, 0, 0, 0, 0});
    return !refusing;
  }

  private static String address(DataInputStream in, int bytes) throws IOException {
    return InetAddress.getByAddress(in.readNBytes(bytes)).getHostAddress();
  }

  private static String counted(DataInputStream in) throws IOException {
    return new String(in.readNBytes(in.readUnsignedByte()), UTF_8);
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
