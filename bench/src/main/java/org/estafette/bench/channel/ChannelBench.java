package org.estafette.bench.channel;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.estafette.bench.Benchmarks;
import org.estafette.channel.Endpoint;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/**
 * Compares the tensor channel between two JVMs with plain TCP and with a single-threaded copy.
 *
 * <pre>
 * java @conf/jvm.options -XX:MaxDirectMemorySize=4g -cp … org.estafette.bench.channel.ChannelBench \
 *     [--out bench/results/channel.json] [--rounds 7] [--megabytes 400] [--pings 4000] \
 *     [--term 2097152] [--driver SAME_THREAD|OWN_THREAD] [--idle ADAPTIVE|YIELD] \
 *     [--key true|false] [--paths ipc,udp,tcp,tcp-4m,tcp-polling,ring] [--idle-seconds 10]
 * </pre>
 *
 * <p>Each round measures all transports in turn, so that noise on the machine affects them equally;
 * the results are the best throughput and the best median round trip. Throughput is measured up to
 * the acknowledgement and includes the channel's checksums; TCP has none. Ratios to TCP refer to
 * the better of two blocking sockets (with the kernel's default buffers or with 4 MiB); {@code
 * tcp-polling} polls like a busy channel but never sleeps, and {@code ring} is a lower bound: two
 * copies between two cores.
 *
 * <p>Everything is measured twice: with the JVMs placed by the operating system, which often puts a
 * blocking pair on the same core, where they share caches but cannot run in parallel; and with each
 * JVM pinned to its own core, as with nodes that also train.
 */
public final class ChannelBench {
  /** Read before this JVM is pinned; afterwards it would be 1. */
  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

  private static final int SOCKET_BUFFER = 4 << 20;

  private final Settings settings;

  private ChannelBench(Settings settings) {
    this.settings = settings;
  }

  /** Runs the benchmark and writes its results. */
  public static void main(String[] args) throws IOException, InterruptedException {
    new ChannelBench(Settings.parse(args)).run();
  }

  private void run() throws IOException, InterruptedException {
    Float32Vector source = random(settings.bytes());
    Float32Vector copy = random(settings.bytes());
    Float32Vector answer = random(settings.pingBytes());
    double idle;
    Measurements unpinned;
    Measurements pinned = null;
    try (ChannelRoute ipc = new ChannelRoute(settings.ipc(), source, answer);
        ChannelRoute udp = new ChannelRoute(settings.udp("bench-udp"), source, answer)) {
      Process peer = startPeer(ipc.endpoint(), udp.endpoint());
      try (BufferedReader lines = peer.inputReader(StandardCharsets.UTF_8)) {
        ipc.connect(Settings.decode(readEndpoint(lines, "ipc")));
        udp.connect(Settings.decode(readEndpoint(lines, "udp")));
        InetSocketAddress tcp =
            new InetSocketAddress(
                InetAddress.getLoopbackAddress(), Integer.parseInt(readEndpoint(lines, "tcp")));
        try (TcpRoute auto = new TcpRoute(tcp, source, 0, false);
            TcpRoute fixed = new TcpRoute(tcp, source, SOCKET_BUFFER, false)) {
          Map<String, Route> paths = new LinkedHashMap<>();
          paths.put("ipc", ipc);
          paths.put("udp", udp);
          paths.put("tcp", auto);
          paths.put("tcp-4m", fixed);
          paths.put("tcp-polling", new PollingTcp(tcp, source));
          paths.put("ring", new RingRoute(source, copy));
          paths.keySet().retainAll(List.of(settings.text("--paths").split(",", -1)));
          unpinned = measure("placed by the system", paths, source, copy);
          // The ring's two threads would have to share this JVM's core.
          paths.remove("ring");
          if (pin(ProcessHandle.current().pid(), 0) && pin(peer.pid(), 1)) {
            pinned = measure("pinned to a core each", paths, source, copy);
          }
        }
        idle = idleLoad();
      } finally {
        peer.getOutputStream().close();
        if (!peer.waitFor(Duration.ofSeconds(10))) {
          peer.destroyForcibly();
        }
      }
    }
    report(unpinned, pinned, idle);
  }

  private Measurements measure(
      String placement, Map<String, Route> paths, Float32Vector source, Float32Vector copy) {
    Measurements warmUp = new Measurements("warm-up");
    round(warmUp, paths, source, copy);
    Measurements measurements = new Measurements(placement);
    for (int i = 0; i < settings.number("--rounds"); i++) {
      round(measurements, paths, source, copy);
    }
    return measurements;
  }

  private void round(
      Measurements measurements,
      Map<String, Route> paths,
      Float32Vector source,
      Float32Vector copy) {
    double bytes = settings.bytes();
    measurements.rate("copy", bytes / timed(() -> copy.copyFrom(source)));
    paths.forEach((name, path) -> measurements.rate(name, bytes / path.send()));
    paths.forEach((name, path) ->
        measurements.roundTrips(
            name, path.pingPong(settings.pingBytes(), settings.number("--pings"))));
  }

  /** Pins a JVM to a core; returns false if that is not possible. */
  private static boolean pin(long pid, int processor) throws IOException, InterruptedException {
    if (processor >= PROCESSORS) {
      System.out.println("not pinned: there is no core " + processor);
      return false;
    }
    try {
      Process taskset =
          new ProcessBuilder(
                  "taskset", "-a", "-c", "-p", String.valueOf(processor), String.valueOf(pid))
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      return taskset.waitFor() == 0;
    } catch (IOException e) {
      System.out.println("not pinned: " + e.getMessage());
      return false;
    }
  }

  private static long timed(Runnable body) {
    long start = System.nanoTime();
    body.run();
    return System.nanoTime() - start;
  }

  /**
   * CPU usage of an idle channel, as a fraction of a core: the maximum of two channels with
   * embedded drivers and connected peers, one of which listens on UDP.
   */
  private double idleLoad() throws InterruptedException {
    long millis = 1000L * settings.number("--idle-seconds");
    Thread.sleep(Math.min(2000, millis));
    Map<Long, Long> before = channelCpu();
    long start = System.nanoTime();
    Thread.sleep(millis);
    Map<Long, Long> after = channelCpu();
    double nanos = System.nanoTime() - start;
    double worst = 0;
    for (Map.Entry<Long, Long> thread : after.entrySet()) {
      long used = thread.getValue() - before.getOrDefault(thread.getKey(), thread.getValue());
      worst = Math.max(worst, used / nanos);
    }
    return worst;
  }

  private static Map<Long, Long> channelCpu() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    Map<Long, Long> cpu = new LinkedHashMap<>();
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().startsWith("estafette-channel-")) {
        cpu.put(thread.threadId(), threads.getThreadCpuTime(thread.threadId()));
      }
    }
    return cpu;
  }

  private Process startPeer(Endpoint ipc, Endpoint udp) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(ProcessHandle.current().info().command().orElseThrow());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Peer.class.getName()));
    command.addAll(settings.forPeer(ipc, udp));
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  private static String readEndpoint(BufferedReader lines, String name) throws IOException {
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.startsWith(name + " ")) {
        return line.substring(name.length() + 1);
      }
    }
    throw new IllegalStateException(
        "the other JVM ended before it printed its " + name + " endpoint");
  }

  private static Float32Vector random(long bytes) {
    Float32Vector vector = Float32Vector.allocate(bytes / Float.BYTES);
    long state = 42;
    for (long i = 0; i < vector.length(); i++) {
      state = state * 6364136223846793005L + 1442695040888963407L;
      vector.set(i, (state >> 40) * 0x1p-24);
    }
    return vector;
  }

  private void report(Measurements unpinned, @Nullable Measurements pinned, double idle)
      throws IOException {
    List<Map<String, Object>> results = new ArrayList<>();
    results.add(unpinned.report());
    if (pinned != null) {
      results.add(pinned.report());
    }
    System.out.printf(Locale.ROOT, "%nidle channel: %.4f of a core%n", idle);
    Map<String, Object> report = Benchmarks.report("channel");
    report.put("settings", settings.values());
    report.put("results", results);
    report.put("idle_channel_of_a_core", idle);
    Benchmarks.write(Path.of(settings.text("--out")), report);
  }
}
