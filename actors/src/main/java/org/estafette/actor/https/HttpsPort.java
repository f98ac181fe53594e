package org.estafette.actor.https;

import akka.actor.ActorSystem;
import akka.actor.ClassicActorSystemProvider;
import akka.stream.ActorMaterializer;
import akka.stream.ActorMaterializerSettings;
import akka.stream.Materializer;
import akka.stream.StreamSubscriptionTimeoutSettings;
import akka.stream.StreamSubscriptionTimeoutTerminationMode;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.Tcp;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.notice.Texts;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.invitation.Invitations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.duration.FiniteDuration;

/** The gateway's TLS port. It offers its {@link Services}, and only to those who are invited. */
public final class HttpsPort implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpsPort.class);
  private static final String DISPATCHER = "estafette-gateway-dispatcher";
  private static final long SWEEP_MILLIS = 250;
  private static final int BIND_SECONDS = 30;
  private static final int CLOSE_SECONDS = 2;

  private final Materializer materializer;
  private final Connections connections;
  private final Tcp.ServerBinding binding;
  private final Thread sweeper;
  private volatile boolean closed;

  private HttpsPort(
      ActorSystem system,
      String host,
      int port,
      Invitations invitations,
      PortLimits limits,
      Services services) {
    Refusals refusals = new Refusals(System::nanoTime, LOG::info);
    SSLContext tls = invitations.tls();
    this.connections =
        new Connections(
            limits.within(Runtime.getRuntime().maxMemory()), System::nanoTime, refusals);
    this.materializer = materializer(system);
    Layers layers =
        new Layers(system, new Requests(invitations::admit, connections, services, materializer));
    try {
      this.binding =
          Tcp.get(system)
              .bind(host, port, limits.waiting(), List.of(), false, Optional.empty())
              .to(Sink.foreach(incoming -> accept(incoming, layers, tls)))
              .run(materializer)
              .toCompletableFuture()
              .orTimeout(BIND_SECONDS, TimeUnit.SECONDS)
              .join();
    } catch (CompletionException e) {
      materializer.shutdown();
      throw bindFailure(host, port, e.getCause() == null ? e : e.getCause());
    }
    this.sweeper =
        Thread.ofVirtual().name("estafette-port").start(() -> sweep(invitations, refusals));
  }

  /**
   * Opens the port.
   *
   * @param port 0 for any free one
   * @throws PortInUseException if another program has it
   * @throws ConfigException if the host is no address of this machine
   */
  public static HttpsPort start(
      ClassicActorSystemProvider system,
      String host,
      int port,
      Invitations invitations,
      PortLimits limits,
      Services services) {
    // Tried first, because Akka logs a stack trace when it cannot bind.
    try (ServerSocket trial = new ServerSocket()) {
      trial.bind(new InetSocketAddress(host, port));
    } catch (IOException e) {
      throw bindFailure(host, port, e);
    }
    return new HttpsPort(system.classicSystem(), host, port, invitations, limits, services);
  }

  /** Java has only the system's words for it, and Akka wraps them. */
  private static boolean isInUse(@Nullable Throwable e) {
    return e != null
        && (String.valueOf(e.getMessage()).contains("already in use") || isInUse(e.getCause()));
  }

  private static RuntimeException bindFailure(String host, int port, Throwable e) {
    if (isInUse(e)) {
      return new PortInUseException(
          Texts.format(
              "port %d on %s is in use (expected a free one for the gateway); choose another with"
                  + " --set gateway.port=N",
              port, host));
    }
    return ConfigException.formatted(
        "the gateway cannot listen on %s, port %d: %s (expected an address of this machine, and"
            + " a port that this user may open)",
        host, port, e.getMessage());
  }

  /** Only this older interface sets the defaults, which the streams of Akka's WebSockets use. */
  @SuppressWarnings("deprecation")
  static Materializer materializer(ActorSystem system) {
    ActorMaterializerSettings settings =
        ActorMaterializerSettings.create(system)
            .withInputBuffer(2, 2)
            // A message that waits for a busy receiver would otherwise end its socket after 5 s.
            .withSubscriptionTimeoutSettings(
                StreamSubscriptionTimeoutSettings.create(
                    StreamSubscriptionTimeoutTerminationMode.noop(),
                    FiniteDuration.create(1, TimeUnit.MINUTES)));
    return ActorMaterializer.create(
        system.dispatchers().hasDispatcher(DISPATCHER)
            ? settings.withDispatcher(DISPATCHER)
            : settings,
        system);
  }

  private void accept(Tcp.IncomingConnection incoming, Layers layers, SSLContext tls) {
    Connection connection = connections.open(incoming.remoteAddress().getAddress());
    if (connection == null) {
      incoming.handleWith(Flow.fromSinkAndSource(Sink.ignore(), Source.empty()), materializer);
    } else {
      incoming.handleWith(layers.tcp(connection, tls), materializer);
    }
  }

  private void sweep(Invitations invitations, Refusals refusals) {
    while (!closed && !materializer.isShutdown()) {
      try {
        Thread.sleep(SWEEP_MILLIS);
        refusals.report();
        connections.sweep(invitations::valid);
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException e) {
        LOG.debug("the invitations could not be checked", e);
      }
    }
  }

  public int port() {
    return binding.localAddress().getPort();
  }

  /** Frees the port, and waits briefly for the sockets to deliver what was sent. */
  @Override
  public void close() {
    closed = true;
    sweeper.interrupt();
    List<Connection> open = connections.close();
    open.forEach(connection -> connection.close("the gateway has closed"));
    CompletableFuture<?> ended =
        CompletableFuture.allOf(
            open.stream().map(Connection::ended).toArray(CompletableFuture[]::new));
    if (!materializer.isShutdown()) {
      var _ =
          CompletableFuture.allOf(ended, binding.unbind().toCompletableFuture())
              .orTimeout(CLOSE_SECONDS, TimeUnit.SECONDS)
              .handle((_, _) -> true)
              .join();
    }
    open.forEach(connection -> connection.abort("the gateway has closed"));
    materializer.shutdown();
  }
}
