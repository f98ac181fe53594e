package org.estafette.actor.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses a fake API server. */
final class KubernetesLookupTest {
  private static final String PODS =
      """
      {"items":[
        {"metadata":{"labels":{"app":"estafette"}},
         "spec":{"containers":[{"name":"estafette","ports":[
           {"name":"control","containerPort":25520},{"name":"management","containerPort":8558}]}]},
         "status":{"phase":"Running","podIP":"10.4.0.7","containerStatuses":[{"name":"estafette","state":{"running":{}}}]}},
        {"metadata":{"labels":{"app":"estafette"}},
         "spec":{"containers":[{"name":"estafette","ports":[{"name":"control","containerPort":25520}]}]},
         "status":{"phase":"Pending"}},
        {"metadata":{"deletionTimestamp":"2026-01-01T00:00:00Z","labels":{"app":"estafette"}},
         "spec":{"containers":[{"name":"estafette","ports":[{"name":"control","containerPort":25520}]}]},
         "status":{"phase":"Running","podIP":"10.4.0.9","containerStatuses":[{"name":"estafette","state":{"running":{}}}]}}
      ]}
      """;

  @TempDir Path dir;

  private final Queue<String> asked = new ConcurrentLinkedQueue<>();
  private HttpsServer api;

  @BeforeEach
  void mountTheAccount() throws IOException {
    Files.writeString(dir.resolve("token"), "token-of-the-pod");
    Files.writeString(dir.resolve("namespace"), "training\n");
  }

  @AfterEach
  void stop() {
    api.stop(0);
  }

  private KubernetesLookup lookup(String selector) {
    String port = Integer.toString(api.getAddress().getPort());
    return new KubernetesLookup(
        selector,
        dir,
        Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", port));
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void runningPodsShouldBeFoundWithTheCurrentTokenAndEitherVersionOfTls(String protocol)
      throws Exception {
    api = server(protocol);
    KubernetesLookup lookup = lookup("app=estafette,role in (coordinator)");
    assertThat(lookup.lookUp()).containsExactly(new HostPort("10.4.0.7", 25520));
    Files.writeString(dir.resolve("token"), "next-token");
    assertThat(lookup.lookUp()).hasSize(1);
    String request =
        "/api/v1/namespaces/training/pods?labelSelector=app%3Destafette%2Crole+in+%28coordinator%29";
    assertThat(asked)
        .containsExactly(request + " Bearer token-of-the-pod", request + " Bearer next-token");
  }

  @Test
  void eachFailureShouldNameItsOwnCause() throws Exception {
    api = server("TLSv1.3");
    assertThatThrownBy(lookup("app=forbidden")::lookUp).hasMessageContainingAll("403", "rbac.yaml");
    assertThatThrownBy(new KubernetesLookup("app=a", dir, Map.of())::lookUp)
        .hasMessageContaining("does this node run in Kubernetes?");

    KubernetesLookup lookup = lookup("app=a");
    server("TLSv1.3").stop(0); // The account now has another authority.
    assertThatThrownBy(lookup::lookUp).hasMessageContainingAll("TLS with", "ca.crt");
    api.stop(0);
    assertThatThrownBy(lookup::lookUp).hasMessageContaining("does not answer");
    Files.delete(dir.resolve("token"));
    assertThatThrownBy(lookup::lookUp).hasMessageContaining("automountServiceAccountToken");
  }

  private HttpsServer server(String protocol) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    KeyPair keys = generator.generateKeyPair();
    X500Name name = new X500Name("CN=fake API");
    Instant now = Instant.now();
    X509Certificate certificate =
        new JcaX509CertificateConverter()
            .getCertificate(
                new JcaX509v3CertificateBuilder(
                        name,
                        BigInteger.ONE,
                        Date.from(now.minusSeconds(3600)),
                        Date.from(now.plusSeconds(86400)),
                        name,
                        keys.getPublic())
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                    .addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(new GeneralName(GeneralName.iPAddress, "127.0.0.1")))
                    .build(
                        new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
    Files.writeString(
        dir.resolve("ca.crt"),
        "-----BEGIN CERTIFICATE-----\n"
            + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(certificate.getEncoded())
            + "\n-----END CERTIFICATE-----\n");
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    char[] password = "changeit".toCharArray();
    store.setKeyEntry("api", keys.getPrivate(), password, new X509Certificate[] {certificate});
    KeyManagerFactory managers =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(store, password);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(managers.getKeyManagers(), null, null);
    HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(tls) {
          @Override
          public void configure(HttpsParameters parameters) {
            parameters.setProtocols(new String[] {protocol});
          }
        });
    server.createContext(
        "/",
        exchange -> {
          String request =
              exchange.getRequestURI().toASCIIString()
                  + " "
                  + exchange.getRequestHeaders().getFirst("Authorization");
          asked.add(request);
          boolean allowed = !request.contains("forbidden");
          byte[] body =
              (allowed ? PODS : "{\"reason\":\"Forbidden\"}").getBytes(StandardCharsets.UTF_8);
          exchange.getResponseHeaders().add("Content-Type", "application/json");
          exchange.sendResponseHeaders(allowed ? 200 : 403, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    return server;
  }
}
