package org.estafette.actor.manage;

import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import akka.http.javadsl.ConnectionContext;
import akka.http.javadsl.Http;
import akka.http.javadsl.ServerBinding;
import akka.http.javadsl.ServerBuilder;
import akka.stream.Materializer;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.PortInUseException;
import org.estafette.notice.Texts;
import org.estafette.training.config.section.ManagementSection;
import org.estafette.training.config.section.SecuritySection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.security.SecretFilePermissions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's management server (HTTP). */
public final class Management implements AutoCloseable {
  /** Akka Management's default port. */
  static final int PORT = 8558;

  private static final Logger LOG = LoggerFactory.getLogger(Management.class);
  private static final int BIND_TIMEOUT_SECONDS = 20;
  private static final int SHUTDOWN_TIMEOUT_SECONDS = 3;

  private final ServerBinding binding;
  private final PrometheusExport metrics;
  private final RequestRouter router;
  private final EventReaders readers;
  private final String url;

  private Management(
      ServerBinding binding,
      PrometheusExport metrics,
      RequestRouter router,
      EventReaders readers,
      String url) {
    this.readers = readers;
    this.binding = binding;
    this.metrics = metrics;
    this.router = router;
    this.url = url;
  }

  /**
   * Checks the settings before anything is started.
   *
   * @throws ConfigException if a non-loopback address would be open without password and TLS, or if
   *     the password or the keys cannot be read
   */
  public static void check(ManagementSection config, SecuritySection security) {
    if (config.enabled()) {
      AccessPolicy.of(config, security);
    }
  }

  /**
   * Starts the server.
   *
   * @throws ConfigException as for {@link #check}
   * @throws PortInUseException if the configured port is in use
   */
  public static Management start(
      ActorSystem<?> system,
      ManagementSection config,
      SecuritySection security,
      ManagedNode managed) {
    AccessPolicy access = AccessPolicy.of(config, security);
    if (!config.passwordFile().isEmpty()) {
      String warning = SecretFilePermissions.warning(Path.of(config.passwordFile()));
      if (warning != null) {
        LOG.warn("estafette.management.password-file: {}", warning);
      }
    }
    HealthExtension.get(system.classicSystem()).set(managed.health());
    Materializer materializer = Materializer.createMaterializer(system);
    PrometheusExport metrics = new PrometheusExport(managed);
    EventReaders readers = new EventReaders();
    DashboardFiles dashboard = new DashboardFiles();
    RequestRouter router =
        new RequestRouter(
            new RequestAuthorizer(access.loopback(), access.credentials()),
            endpoints(managed, config.writes(), metrics, readers),
            managed.run() != null
                ? dashboard::answer
                : call ->
                    call.path().equals(DashboardFiles.PREFIX)
                        ? NodeEndpoints.dashboardElsewhere(managed, call)
                        : null,
            // A node without a password would let every user of its machine remove members.
            AkkaRoutes.of(
                system, config.writes() && (managed.run() != null || access.credentials() != null)),
            materializer);
    try {
      ServerBinding binding = bind(system, config, access, router);
      String url = url(system, binding, access.tls() != null);
      LOG.info("management at {}, writes {}", url, config.writes() ? "on" : "off");
      return new Management(binding, metrics, router, readers, url);
    } catch (RuntimeException e) {
      metrics.close();
      throw e;
    }
  }

  private static List<HttpOperation> endpoints(
      ManagedNode managed, boolean writes, PrometheusExport metrics, EventReaders readers) {
    List<HttpOperation> all = new ArrayList<>(NodeEndpoints.of(managed, metrics));
    ManagedNode.@Nullable Run run = managed.run();
    if (run == null) {
      all.addAll(NodeEndpoints.elsewhere(managed));
    } else {
      all.addAll(StatusEndpoints.of(run.view(), readers));
      all.addAll(ControlEndpoints.of(run, writes));
    }
    return List.copyOf(all);
  }

  private static ServerBinding bind(
      ActorSystem<?> system, ManagementSection config, AccessPolicy access, RequestRouter router) {
    if (config.port().isPresent()) {
      return bind(system, config.host(), config.port().getAsInt(), access, router);
    }
    if (isDefaultPortFree(config.host())) {
      try {
        return bind(system, config.host(), PORT, access, router);
      } catch (PortInUseException e) {
        LOG.debug("port {} was taken meanwhile", PORT);
      }
    }
    return bind(system, config.host(), 0, access, router);
  }

  /**
   * Whether the default port is free. Tested first, because Akka logs an error for a port in use,
   * which is not an error for "auto".
   */
  private static boolean isDefaultPortFree(String host) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(host, PORT));
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static ServerBinding bind(
      ActorSystem<?> system, String host, int port, AccessPolicy access, RequestRouter router) {
    ServerBuilder server = Http.get(system).newServerAt(host, port);
    if (access.tls() != null) {
      server = server.enableHttps(ConnectionContext.httpsServer(access.tls()));
    }
    try {
      return server
          .bind(router::answer)
          .toCompletableFuture()
          .get(BIND_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | CompletionException e) {
      throw bindFailure(e, host, port);
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          Texts.format(
              "management could not be bound to %s:%s in %s s", host, port, BIND_TIMEOUT_SECONDS),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while binding the management port", e);
    }
  }

  private static RuntimeException bindFailure(Exception e, String host, int port) {
    for (Throwable t = e; t != null; t = t.getCause()) {
      String text = String.valueOf(t.getMessage());
      if (text.contains("Address already in use")) {
        return new PortInUseException(
            Texts.format(
                "port %s on %s is in use (expected a free one for management); choose another with"
                    + " --set management.port=N, or \"auto\" for any free port",
                port, host));
      }
      if (text.contains("Cannot assign requested address") || t instanceof BindException) {
        return ConfigException.formatted(
            "estafette.management.host = %s cannot be bound to port %s: %s (expected an address"
                + " of this machine)",
            host, port, text);
      }
    }
    return new IllegalStateException("management could not be bound to " + host + ":" + port, e);
  }

  private static String url(ActorSystem<?> system, ServerBinding binding, boolean tls) {
    InetAddress bound = binding.localAddress().getAddress();
    String host = bound.getHostAddress();
    if (bound.isAnyLocalAddress()) {
      // All addresses are bound, including the one under which the other nodes know this node.
      host = Cluster.get(system).selfMember().address().host().get();
    }
    return (tls ? "https://" : "http://") + new HostPort(host, binding.localAddress().getPort());
  }

  /**
   * The address that opens the dashboard of the management at {@code url}. It may hold a secret.
   */
  public static String dashboard(String url, ManagementSection config) {
    return url
        + DashboardFiles.PREFIX
        + (config.hasToken()
            ? "?token=" + AccessPolicy.password(Path.of(config.passwordFile()))
            : "");
  }

  public String url() {
    return url;
  }

  /** For the test that compares them with {@code openapi.json}. */
  List<HttpOperation> endpoints() {
    return router.endpoints();
  }

  /** If the run has ended, waits until each Prometheus that scrapes it has seen that. */
  public void awaitLastScrapes() {
    metrics.awaitLastScrapes();
  }

  /** Completes current requests and accepts no more. */
  @Override
  public void close() {
    awaitLastScrapes();
    readers.end();
    try {
      binding
          .terminate(Duration.ofSeconds(SHUTDOWN_TIMEOUT_SECONDS))
          .toCompletableFuture()
          .get(2 * SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("management did not shut down cleanly", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      metrics.close();
    }
  }
}
