package org.estafette.training.process;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** A Unix socket in a folder that only this user can enter. */
record UnixListener(Path folder, ServerSocketChannel socket) implements Listener {
  /** With the usual 8 to 208 KiB, both sides wake each other too often while a vector passes. */
  private static final int SEND_BUFFER_BYTES = 1 << 20;

  /** The socket's path in its folder. */
  static Path in(Path folder) {
    return folder.resolve("worker");
  }

  /** Takes over an empty folder, which is deleted with the socket. */
  static UnixListener open(Path folder) throws IOException {
    UnixListener listener =
        new UnixListener(folder, ServerSocketChannel.open(StandardProtocolFamily.UNIX));
    try {
      listener.socket.bind(UnixDomainSocketAddress.of(in(folder)));
      return listener;
    } catch (IOException e) {
      listener.close();
      throw e;
    }
  }

  @Override
  public String address() {
    return in(folder).toString();
  }

  @Override
  public SocketChannel accept() throws IOException {
    return socket.accept().setOption(StandardSocketOptions.SO_SNDBUF, SEND_BUFFER_BYTES);
  }

  @Override
  public synchronized void close() {
    try {
      socket.close();
      Files.deleteIfExists(in(folder));
      Files.deleteIfExists(folder);
    } catch (IOException e) {
      folder.toFile().deleteOnExit();
    }
  }
}
