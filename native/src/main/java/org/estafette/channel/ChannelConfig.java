package org.estafette.channel;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Configuration of a channel, created by {@link #builder}. The defaults suit a single machine with
 * a handful of peers.
 *
 * @param name used in thread names and messages
 * @param directory the media driver's directory, below /dev/shm; JVMs that communicate through
 *     shared memory must use the same one
 * @param driver whether this channel runs the media driver, and on which thread
 * @param run the run's id; frames of other runs are refused
 * @param key encrypts and authenticates frames over UDP; null for neither
 * @param udpHost address to listen on for other machines; null to listen to shared memory only
 * @param udpPort port, or 0 for a free one
 * @param udpMtu most bytes per datagram, in both directions; see {@link PacketProbe}
 * @param termLength term length of a stream in bytes, a power of two; shared-memory streams use at
 *     most 128 KiB
 * @param ringBytes bytes of the ring buffer that carries the payloads of each shared-memory stream,
 *     a multiple of 4096, capped at two terms; 0 to send payloads through the stream itself
 * @param expectedLinks number of streams, in and out, for which the space check requires room
 * @param maxPayloadBytes frames with a larger payload are refused
 * @param maxMetaBytes frames with more metadata are neither sent nor accepted
 * @param queueFrames maximum number of frames queued per peer
 * @param connectTimeout how long frames wait for a peer to connect
 * @param peerTimeout how long a broken connection between machines may take to recover before
 *     frames in flight are dropped, by the sender and by the receiver
 * @param clientTimeout time without heartbeat after which the driver considers a JVM dead
 * @param driverTimeout time without heartbeat after which a JVM considers the driver dead
 * @param leaseTimeout how long a sender is back-pressured because no lease is available, before its
 *     frame is refused
 */
public record ChannelConfig(
    String name,
    Path directory,
    Driver driver,
    long run,
    @Nullable FrameKey key,
    @Nullable String udpHost,
    int udpPort,
    int udpMtu,
    int termLength,
    int ringBytes,
    int expectedLinks,
    long maxPayloadBytes,
    int maxMetaBytes,
    int queueFrames,
    Duration connectTimeout,
    Duration peerTimeout,
    Duration clientTimeout,
    Duration driverTimeout,
    Duration leaseTimeout) {
  /** MTU on loopback: Aeron's maximum. */
  public static final int LOOPBACK_MTU = 65504;

  /** MTU for Ethernet frames of 1500 bytes. */
  public static final int ETHERNET_MTU = 1408;

  /** Bytes of a payload ring: small enough to stay in a core's cache. */
  private static final int DEFAULT_RING = 2 << 20;

  private static final int MIN_MTU = 256;
  private static final int MIN_TERM = 64 * 1024;
  private static final int MAX_TERM = 1024 * 1024 * 1024;

  /**
   * Maximum term length in shared memory: three terms stay in a core's cache, which gains more than
   * later back-pressure would. Payloads go through the ring.
   */
  private static final int MAX_IPC_TERM = 128 * 1024;

  private static final int MAX_IPC_TERM_WITHOUT_RING = 512 * 1024;

  private static final int MAX_RING = 1 << 30;

  public enum Driver {
    /** In another JVM on this machine, in the same directory. */
    ELSEWHERE,
    /** In this channel, on the channel's thread. */
    SAME_THREAD,
    /** In this channel, on a second thread. */
    OWN_THREAD
  }

  /**
   * @throws IllegalArgumentException naming the value that is out of range
   */
  public ChannelConfig {
    Objects.requireNonNull(name, "name");
    directory = directory.toAbsolutePath().normalize();
    require(
        Integer.bitCount(termLength) == 1 && termLength >= MIN_TERM && termLength <= MAX_TERM,
        "termLength",
        termLength,
        "a power of two from 64 KiB to 1 GiB");
    require(
        udpMtu >= MIN_MTU && udpMtu <= Math.min(LOOPBACK_MTU, termLength / 8) && udpMtu % 32 == 0,
        "udpMtu",
        udpMtu,
        "a multiple of 32 from 256 to " + Math.min(LOOPBACK_MTU, termLength / 8));
    require(udpPort >= 0 && udpPort <= 0xFFFF, "udpPort", udpPort, "0 to 65535");
    require(
        ringBytes >= 0 && ringBytes <= MAX_RING && ringBytes % 4096 == 0,
        "ringBytes",
        ringBytes,
        "a multiple of 4096 up to 1 GiB");
    require(expectedLinks >= 0, "expectedLinks", expectedLinks, ">= 0");
    require(maxPayloadBytes >= 0, "maxPayloadBytes", maxPayloadBytes, ">= 0");
    require(
        maxMetaBytes >= 0 && maxMetaBytes <= 1 << 24, "maxMetaBytes", maxMetaBytes, "0 to 16 MiB");
    require(queueFrames >= 1, "queueFrames", queueFrames, ">= 1");
    positive("connectTimeout", connectTimeout);
    positive("peerTimeout", peerTimeout);
    positive("clientTimeout", clientTimeout);
    positive("driverTimeout", driverTimeout);
    positive("leaseTimeout", leaseTimeout);
  }

  private static void require(boolean ok, String name, long value, String expected) {
    if (!ok) {
      throw new IllegalArgumentException(name + "=" + value + " (expected " + expected + ")");
    }
  }

  private static void positive(String name, Duration value) {
    if (value.isNegative() || value.isZero()) {
      throw new IllegalArgumentException(name + "=" + value + " (expected > 0)");
    }
  }

  int ipcTermLength() {
    return Math.min(termLength, ringBytes > 0 ? MAX_IPC_TERM : MAX_IPC_TERM_WITHOUT_RING);
  }

  /** Bytes of the payload ring of a shared-memory stream; 0 for none. */
  int ring() {
    return ring(ringBytes, termLength);
  }

  private static int ring(int wanted, int termLength) {
    return (int) Math.min(wanted, 2L * termLength);
  }

  /** Maximum bytes of /dev/shm that a stream uses, over shared memory or UDP. */
  public static long streamBytes(int termLength) {
    return Math.max(3L * termLength, localStreamBytes(termLength));
  }

  /** Bytes of /dev/shm that a stream within a machine uses, for both of its ends. */
  public static long localStreamBytes(int termLength) {
    return 3L * Math.min(termLength, MAX_IPC_TERM) + RingFile.bytes(ring(DEFAULT_RING, termLength));
  }

  /** MTU by UDP: the smaller of both ends', as the narrow part of a path is usually at an end. */
  int mtuTowards(Endpoint peer) {
    return peer.mtu() == 0 ? udpMtu : Math.clamp(peer.mtu() & -32, MIN_MTU, udpMtu);
  }

  /** Term length by UDP: the smaller of both ends', since each pays for the stream. */
  int termTowards(Endpoint peer) {
    boolean usable =
        Integer.bitCount(peer.term()) == 1
            && peer.term() / 8 >= mtuTowards(peer)
            && peer.term() >= MIN_TERM;
    return usable ? Math.min(termLength, peer.term()) : termLength;
  }

  /** MTU in shared memory: Aeron's maximum message length is an eighth of a term. */
  int ipcMtu() {
    return Math.min(LOOPBACK_MTU, ipcTermLength() / 8);
  }

  public static Path directoryFor(String name) {
    String user = System.getProperty("user.name", "user").replaceAll("[^A-Za-z0-9._-]", "_");
    return ShmCheck.sharedMemory()
        .resolve("estafette-" + user + "-" + name.replaceAll("[^A-Za-z0-9._-]", "_"));
  }

  /** Starts a configuration; by default the channel runs its own driver. */
  public static Builder builder(String name, long run) {
    return new Builder(name, run);
  }

  public static final class Builder {
    private final String name;
    private final long run;
    private Path directory;
    private Driver driver = Driver.SAME_THREAD;
    private @Nullable FrameKey key;
    private @Nullable String udpHost;
    private int udpPort;
    private int udpMtu = ETHERNET_MTU;
    private int termLength = 4 << 20;
    private int ringBytes = DEFAULT_RING;
    private int expectedLinks = 8;
    private long maxPayloadBytes = 64L << 30;
    private int maxMetaBytes = 1 << 20;
    private int queueFrames = 16;
    private Duration connectTimeout = Duration.ofSeconds(10);
    private final Duration peerTimeout = Duration.ofSeconds(30);
    private Duration clientTimeout = Duration.ofSeconds(10);
    private Duration driverTimeout = Duration.ofSeconds(10);
    private Duration leaseTimeout = Duration.ofSeconds(60);

    private Builder(String name, long run) {
      this.name = name;
      this.run = run;
      this.directory = directoryFor(name);
    }

    public Builder directory(Path value) {
      directory = value;
      return this;
    }

    public Builder driver(Driver value) {
      driver = value;
      return this;
    }

    public Builder key(@Nullable FrameKey value) {
      key = value;
      return this;
    }

    /** Listens on UDP too; see {@link ChannelConfig#udpHost} and {@link ChannelConfig#udpPort}. */
    public Builder udp(String host, int port) {
      udpHost = host;
      udpPort = port;
      return this;
    }

    public Builder udpMtu(int value) {
      udpMtu = value;
      return this;
    }

    public Builder termLength(int value) {
      termLength = value;
      return this;
    }

    public Builder ringBytes(int value) {
      ringBytes = value;
      return this;
    }

    public Builder expectedLinks(int value) {
      expectedLinks = value;
      return this;
    }

    public Builder maxPayloadBytes(long value) {
      maxPayloadBytes = value;
      return this;
    }

    public Builder maxMetaBytes(int value) {
      maxMetaBytes = value;
      return this;
    }

    public Builder queueFrames(int value) {
      queueFrames = value;
      return this;
    }

    public Builder connectTimeout(Duration value) {
      connectTimeout = value;
      return this;
    }

    public Builder clientTimeout(Duration value) {
      clientTimeout = value;
      return this;
    }

    public Builder driverTimeout(Duration value) {
      driverTimeout = value;
      return this;
    }

    public Builder leaseTimeout(Duration value) {
      leaseTimeout = value;
      return this;
    }

    /**
     * Builds the configuration.
     *
     * @throws IllegalArgumentException naming the value that is out of range
     */
    public ChannelConfig build() {
      return new ChannelConfig(
          name,
          directory,
          driver,
          run,
          key,
          udpHost,
          udpPort,
          udpMtu,
          termLength,
          ringBytes,
          expectedLinks,
          maxPayloadBytes,
          maxMetaBytes,
          queueFrames,
          connectTimeout,
          peerTimeout,
          clientTimeout,
          driverTimeout,
          leaseTimeout);
    }
  }
}
