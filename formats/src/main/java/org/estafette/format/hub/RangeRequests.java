package org.estafette.format.hub;

import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.estafette.format.hub.HubHttp.Answer;
import org.jspecify.annotations.Nullable;

/**
 * Asks for ranges of a commit's files, once each. The Hub limits how often it may be asked where a
 * file is, so its signed address is used until it fails. Thread-safe.
 */
final class RangeRequests {
  /** The cache of addresses is bounded, since each has one or two kilobytes. */
  private static final int KEPT_ADDRESSES = 4096;

  private final HubName pinned;
  private final HubApi api;
  private final SequencedMap<String, URI> addresses = new LinkedHashMap<>(16, 0.75f, true);

  RangeRequests(HubName pinned, HubApi api) {
    this.pinned = pinned;
    this.api = api;
  }

  /**
   * Fills the rest of a buffer, which keeps what has arrived if that fails.
   *
   * @param size of the file
   */
  void fill(String file, long size, long from, ByteBuffer into) throws IOException {
    try (Answer answer = open(file, from, from + into.remaining())) {
      check(answer, size, from);
      if (answer.status() == 200) {
        answer.body().skipNBytes(from); // The server sends the whole file.
      }
      while (into.hasRemaining()) {
        int count = answer.body().read(into.array(), into.position(), into.remaining());
        if (count < 0) {
          throw new EOFException();
        }
        into.position(into.position() + count);
      }
    } catch (IOException e) {
      forget(file); // The address may be that of a page about maintenance.
      throw e instanceof EOFException ? new TransferException("the transfer ended early", e) : e;
    }
  }

  private Answer open(String file, long from, long to) throws IOException {
    URI signed = recall(file);
    signed = signed == null ? api.locate(pinned, file) : signed;
    if (signed != null) {
      Answer answer = api.range(signed, from, to);
      if (answer.hasContent()) {
        keep(file, signed);
        return answer;
      }
      answer.close();
      forget(file);
    }
    // The address has expired, or a mirror signs for one method only.
    Answer answer = api.range(api.address(pinned, file), from, to);
    if (answer.hasContent()) {
      return answer;
    }
    answer.close();
    throw api.refusalOfFile(pinned, file, answer);
  }

  /** A page about maintenance, or a network's login, must not be read as a part of the file. */
  private static void check(Answer answer, long size, long from) throws TransferException {
    String length = answer.header("Content-Length");
    boolean right =
        answer.status() == 206
            ? answer.header("Content-Range").startsWith("bytes " + from + "-")
            : length.isEmpty()
                ? !answer.header("Content-Type").startsWith("text/html")
                : length.equals(Long.toString(size));
    if (!right) {
      throw new TransferException("the server sent something else than was asked for", null);
    }
  }

  private synchronized @Nullable URI recall(String file) {
    return addresses.get(file);
  }

  private synchronized void keep(String file, URI address) {
    addresses.put(file, address);
    if (addresses.size() > KEPT_ADDRESSES) {
      addresses.pollFirstEntry();
    }
  }

  private synchronized void forget(String file) {
    addresses.remove(file);
  }
}
