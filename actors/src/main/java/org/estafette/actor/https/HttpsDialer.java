package org.estafette.actor.https;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.actor.discovery.MulticastDns;
import org.estafette.actor.https.DialException.Kind;
import org.estafette.format.download.Retries;
import org.estafette.format.hub.NetworkSettings;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;
import org.estafette.training.config.section.GatewaySection;
import org.estafette.training.files.FileManifest;
import org.estafette.training.files.FileSource;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.MachineAddresses;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Dials the gateway of an invitation, at whichever of its addresses answers. It needs no Akka.
 *
 * <p>A connection may take 3 to 6 s, an answer 45 s, and a stalled download 20 s. A node gives up
 * at once only if its invitation is refused, or if it has never been admitted and all addresses
 * show another certificate.
 */
public final class HttpsDialer implements Dialer {
  /** No answer to a call is longer than a manifest. */
  private static final int MAX_ANSWER_BYTES = FileManifest.MAX_BYTES;

  private static final int MAX_STANDBYS = 16;
  private static final byte[] NOTHING = {};

  /** How long the first answer by mDNS may take. */
  private static final Duration FIRST_ANSWER = Duration.ofSeconds(2);

  /** For how long an address that has answered is used without asking the others. */
  private static final long TRUST_MILLIS = 2000;

  /**
   * @param connect for the first try; after timeouts it grows by thirds, up to twice as much
   * @param answer until the answer to a call or for a file begins
   * @param stall for a pause within an answer
   */
  record Timeouts(Duration connect, Duration answer, Duration stall) {
    static final Timeouts DEFAULT =
        new Timeouts(Duration.ofSeconds(3), Duration.ofSeconds(45), Duration.ofSeconds(20));
  }

  private interface Request<T> {
    T at(GatewayAddress address, Duration connect) throws IOException;
  }

  private record Greeting(GatewayAddress address, @Nullable DialException failure) {}

  private final Invitation invitation;
  private final Timeouts timeouts;
  private final GatewayRequests exchanges;
  private final SequencedSet<GatewayAddress> standbys = new LinkedHashSet<>();
  private @Nullable MulticastDns nearby;
  private volatile List<GatewayAddress> found = List.of();
  private volatile @Nullable GatewayAddress answered;
  // By the wall clock, which goes on during sleep.
  private volatile long answerTime;
  private volatile int extraThirds;

  HttpsDialer(Invitation invitation, NetworkSettings network, Timeouts timeouts) {
    this.invitation = invitation;
    this.timeouts = timeouts;
    this.exchanges = new GatewayRequests(invitation, network, timeouts.stall());
  }

  /** Connects only when it is used. Closing it ends its sockets and downloads. */
  public static HttpsDialer of(Invitation invitation) {
    return new HttpsDialer(invitation, NetworkSettings.ofProcess(), Timeouts.DEFAULT);
  }

  /** As {@link #of}, for a gateway in the same site, which the site's proxy would not reach. */
  public static HttpsDialer direct(Invitation invitation) {
    return new HttpsDialer(invitation, NetworkSettings.withoutProxy(), Timeouts.DEFAULT);
  }

  /**
   * As {@link #of}. If the gateway has a private address and stops answering, this one also looks
   * for it by mDNS, for which it listens on a UDP port. The certificate decides there as anywhere.
   */
  public static HttpsDialer searching(Invitation invitation) {
    HttpsDialer dialer = of(invitation);
    if (invitation.addresses().stream()
        .anyMatch(a -> a.ip() instanceof InetAddress ip && ip.isSiteLocalAddress())) {
      dialer.nearby = new MulticastDns(invitation.serviceName());
    }
    return dialer;
  }

  @Override
  public byte[] call(String name, byte[] request) throws IOException {
    Route route = new Route.Call(name);
    Require.argument(route.isValid(), "call %s (expected letters, digits and . _ -)", name);
    if (request.length > PortLimits.REQUEST_BYTES) {
      throw new IOException(
          Texts.format(
              "the call %s has %d bytes (expected at most %d)",
              name, request.length, PortLimits.REQUEST_BYTES));
    }
    return whole(route, request);
  }

  @Override
  public FileSource files() {
    return new FileSource() {
      @Override
      public byte[] manifest() throws IOException {
        return whole(Route.Plain.MANIFEST, NOTHING);
      }

      @Override
      public InputStream open(String sha256, long from) throws IOException {
        Route route = new Route.File(sha256, from);
        if (!route.isValid()) {
          throw new FileNotFoundException("expected a SHA-256 and an offset from 0 on");
        }
        return send(route, NOTHING);
      }
    };
  }

  private byte[] whole(Route route, byte[] request) throws IOException {
    try (InputStream in = send(route, request)) {
      byte[] answer = in.readNBytes(MAX_ANSWER_BYTES + 1);
      if (answer.length > MAX_ANSWER_BYTES) {
        throw new IOException(
            "the gateway's answer is too long (expected at most " + MAX_ANSWER_BYTES + " bytes)");
      }
      return answer;
    }
  }

  private InputStream send(Route route, byte[] body) throws IOException {
    return dial(
        (address, connect) -> exchanges.send(address, route, body, connect, timeouts.answer()));
  }

  @Override
  public MessageSocket connect() throws IOException {
    return dial(exchanges::connect);
  }

  private <T> T dial(Request<T> request) throws IOException {
    List<GatewayAddress> all = addresses();
    Map<GatewayAddress, DialException> failures = new HashMap<>();
    Duration connect = timeouts.connect().multipliedBy(3 + extraThirds).dividedBy(3);
    GatewayAddress address = Math.abs(now() - answerTime) < TRUST_MILLIS ? answered : null;
    boolean searched = false;
    while (true) {
      if (address == null) {
        address = choose(all, failures, connect);
      }
      if (address == null && !searched) {
        searched = true;
        search();
        all = addresses();
        continue;
      }
      if (address == null) {
        throw failure(all, failures);
      }
      try {
        long began = System.nanoTime();
        T result = request.at(address, connect);
        answered = address;
        answerTime = now();
        // A join takes several requests, and a busy gateway needs the longer time for each.
        if (System.nanoTime() - began < timeouts.connect().toNanos() / 2) {
          extraThirds = 0;
        }
        return result;
      } catch (DialException e) {
        failures.put(address, e);
        answerTime = 0;
        address = null;
      }
    }
  }

  private void search() throws IOException {
    MulticastDns names = nearby;
    if (names == null) {
      return;
    }
    try {
      boolean begun = names.search(MachineAddresses.find());
      found =
          names.found(begun ? FIRST_ANSWER : Duration.ZERO).stream()
              .map(at -> GatewayAddress.of(at.getAddress().getHostAddress(), at.getPort()))
              .toList();
    } catch (InterruptedException e) {
      throw Retries.interrupted();
    }
  }

  private static long now() {
    return System.currentTimeMillis();
  }

  /**
   * Greets the addresses that have not failed, side by side. The request itself goes to one only,
   * because several may lead to the same gateway.
   *
   * @return the first that answers; null if none does
   */
  private @Nullable GatewayAddress choose(
      List<GatewayAddress> all, Map<GatewayAddress, DialException> failures, Duration connect)
      throws IOException {
    List<GatewayAddress> left = all.stream().filter(a -> !failures.containsKey(a)).toList();
    if (left.size() == 1) {
      return left.getFirst();
    }
    BlockingQueue<Greeting> greetings = new LinkedBlockingQueue<>();
    List<Thread> threads = new ArrayList<>();
    try {
      for (GatewayAddress address : left) {
        threads.add(Thread.startVirtualThread(() -> greetings.add(greet(address, connect))));
      }
      for (int i = 0; i < left.size(); i++) {
        Greeting greeting = greetings.take();
        if (greeting.failure() == null) {
          return greeting.address();
        }
        failures.put(greeting.address(), greeting.failure());
      }
      return null;
    } catch (InterruptedException e) {
      throw Retries.interrupted();
    } finally {
      threads.forEach(Thread::interrupt);
    }
  }

  private Greeting greet(GatewayAddress address, Duration connect) {
    try {
      Duration answer = connect.multipliedBy(4).dividedBy(3);
      exchanges.send(address, Route.Plain.HELLO, NOTHING, connect, answer).close();
      return new Greeting(address, null);
    } catch (DialException e) {
      return new Greeting(address, e);
    } catch (IOException | RuntimeException e) {
      return new Greeting(address, DialException.other(String.valueOf(e.getMessage())));
    }
  }

  private IOException failure(
      List<GatewayAddress> all, Map<GatewayAddress, DialException> failures) {
    List<Kind> kinds = failures.values().stream().map(DialException::kind).toList();
    DialException usual = failures.get(answeredAt());
    // A waiting machine would find its next run later, only because another address is dead.
    boolean idle = invitation.isPairing() && usual != null && usual.kind() == Kind.REFUSED;
    if (kinds.contains(Kind.TIMEOUT) && !idle) {
      extraThirds = Math.min(3, extraThirds + 1);
    }
    if (kinds.contains(Kind.NOT_INVITED)) {
      failures.values().removeIf(e -> e.kind() != Kind.NOT_INVITED);
      return new NotAdmittedException("the gateway refuses this node " + each(all, failures));
    }
    String message = "the gateway cannot be reached " + each(all, failures);
    // A laptop that has moved to another network may meet a stranger at the same private address.
    // A paired machine may do so before its first run.
    return answered == null
            && !invitation.isPairing()
            && kinds.stream().allMatch(kind -> kind == Kind.OTHER_CERTIFICATE)
        ? new NotAdmittedException(message)
        : new NoGatewayException(message, kinds);
  }

  private static String each(
      List<GatewayAddress> all, Map<GatewayAddress, DialException> failures) {
    Map<String, List<String>> byReason = new LinkedHashMap<>();
    failures.entrySet().stream()
        .sorted(Comparator.comparingInt(failure -> all.indexOf(failure.getKey())))
        .forEach(failure ->
            byReason
                .computeIfAbsent(
                    String.valueOf(failure.getValue().getMessage()), _ -> new ArrayList<>())
                .add(failure.getKey().toString()));
    return byReason.entrySet().stream()
        .map(reason -> String.join(" and ", reason.getValue()) + ": " + reason.getKey())
        .collect(Collectors.joining(". At ", "at ", ""));
  }

  private synchronized List<GatewayAddress> addresses() {
    return Stream.of(invitation.dialable(), standbys, found)
        .flatMap(Collection::stream)
        .distinct()
        .toList();
  }

  @Override
  public String address() {
    return answeredAt().toString();
  }

  /** The address that answered last, or else the first one. */
  public GatewayAddress answeredAt() {
    GatewayAddress last = answered;
    return last == null ? invitation.addresses().getFirst() : last;
  }

  @Override
  public synchronized void alsoTry(String host) {
    // A forwarded port may have another number than the gateway's own.
    List<Integer> ports =
        invitation.addresses().stream().filter(a -> !a.proxy()).map(GatewayAddress::port).toList();
    try {
      for (int port : ports.isEmpty() ? List.of(GatewaySection.DEFAULT_PORT) : ports) {
        standbys.addLast(GatewayAddress.of(host.replaceAll("[\\[\\]]", ""), port));
      }
    } catch (IllegalArgumentException e) {
      LoggerFactory.getLogger(HttpsDialer.class)
          .warn("the standby at {} cannot be dialed", DialException.printable(host));
    }
    while (standbys.size() > MAX_STANDBYS) {
      standbys.removeFirst();
    }
  }

  @Override
  public void close() {
    exchanges.close();
    if (nearby != null) {
      nearby.close();
    }
  }
}
