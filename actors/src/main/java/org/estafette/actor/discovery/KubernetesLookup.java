package org.estafette.actor.discovery;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.estafette.notice.Texts;
import org.estafette.training.text.Json;

/**
 * Finds the pods with a label through the API of the Kubernetes cluster in which this node runs. An
 * address consists of a pod's IP address and its port named {@value #PORT}.
 *
 * <p>Akka's discovery for Kubernetes speaks only TLS 1.2, which an API server may refuse.
 */
record KubernetesLookup(String selector, Path account, Map<String, String> environment)
    implements AddressSource {
  static final String PORT = "control";

  /** Where Kubernetes mounts a pod's service account. */
  static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

  private static final String HOST_VARIABLE = "KUBERNETES_SERVICE_HOST";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Override
  public List<HostPort> lookUp() throws LookupException {
    TreeSet<HostPort> all = new TreeSet<>();
    for (JsonNode pod : pods().path("items")) {
      String address = pod.at("/status/podIP").asText();
      if (!address.isEmpty()
          && pod.at("/status/phase").asText().equals("Running")
          && !pod.path("metadata").hasNonNull("deletionTimestamp")) {
        pod.at("/spec/containers")
            .valueStream()
            .flatMap(container -> container.path("ports").valueStream())
            .filter(port -> port.path("name").asText().equals(PORT))
            .forEach(port -> all.add(new HostPort(address, port.path("containerPort").asInt())));
      }
    }
    if (all.isEmpty()) {
      throw new LookupException(
          Texts.format(
              "the Kubernetes API has no running pod with %s and a port named %s (expected the"
                  + " coordinator's, see conf/k8s/)",
              selector, PORT));
    }
    return List.copyOf(all);
  }

  private JsonNode pods() throws LookupException {
    String host = environment.get(HOST_VARIABLE);
    if (host == null) {
      throw failure(HOST_VARIABLE + " is not set; does this node run in Kubernetes?");
    }
    String api =
        "https://"
            + (host.contains(":") ? "[" + host + "]" : host)
            + ":"
            + environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
    try {
      HttpResponse<byte[]> answer = ask(api);
      String status = api + " answers with status " + answer.statusCode();
      return switch (answer.statusCode()) {
        case 200 -> Json.LINES.readTree(answer.body());
        case 400 -> throw failure(status + " (expected a selector such as app=estafette)");
        case 401, 403 ->
            throw failure(
                status
                    + "; is this pod's service account allowed to list pods (conf/k8s/rbac.yaml)?");
        default -> throw failure(status + " (expected 200); check the API server");
      };
    } catch (NoSuchFileException e) {
      throw failure(e.getFile() + " is missing; set automountServiceAccountToken for this pod");
    } catch (ExecutionException | TimeoutException e) {
      throw failure(
          e.getCause() instanceof SSLException tls
              ? Texts.format(
                  "TLS with %s has failed: %s (expected a certificate of the authority in %s)",
                  api, tls.getMessage(), account.resolve("ca.crt"))
              : api + " does not answer; does a network policy keep this pod from it?");
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw failure(
          Texts.format(
              "the request to %s has failed with %s; check the files in %s",
              api, e.getClass().getSimpleName(), account));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LookupException("interrupted");
    }
  }

  /** Reads the account's files each time, because Kubernetes replaces them before they expire. */
  private HttpResponse<byte[]> ask(String api)
      throws IOException,
          GeneralSecurityException,
          InterruptedException,
          ExecutionException,
          TimeoutException {
    String path = "/api/v1/namespaces/" + text("namespace") + "/pods?labelSelector=";
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create(api + path + URLEncoder.encode(selector, StandardCharsets.UTF_8)))
            .header("Authorization", "Bearer " + text("token"))
            .build();
    HttpClient client =
        HttpClient.newBuilder().sslContext(tls()).proxy(HttpClient.Builder.NO_PROXY).build();
    try {
      return client
          .sendAsync(request, HttpResponse.BodyHandlers.ofByteArray())
          .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } finally {
      client.shutdownNow();
    }
  }

  private String text(String file) throws IOException {
    return Files.readString(account.resolve(file)).strip();
  }

  private SSLContext tls() throws IOException, GeneralSecurityException {
    KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
    authorities.load(null, null);
    try (InputStream pem = Files.newInputStream(account.resolve("ca.crt"))) {
      for (Certificate one : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        authorities.setCertificateEntry("ca-" + authorities.size(), one);
      }
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(authorities);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  private LookupException failure(String why) {
    return new LookupException("the Kubernetes API returned no pods for " + selector + ": " + why);
  }

  @Override
  public String toString() {
    return "kubernetes:" + selector;
  }
}
