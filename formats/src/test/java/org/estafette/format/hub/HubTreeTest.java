package org.estafette.format.hub;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A Hub that cuts the listing of a data set, and has two more files in its tree. */
@Timeout(120)
final class HubTreeTest {
  private static final String COMMIT = "0123456789".repeat(4);
  private static final String API = "/api/datasets/org/large";
  private static final String TREE = API + "/tree/" + COMMIT;

  @TempDir Path home;
  private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
  private final List<String> queries = new CopyOnWriteArrayList<>();
  private HttpServer server;
  private HubSettings settings;
  private volatile String linked;
  private volatile int siblings = 1000;
  private volatile HttpHandler tree = this::twoPages;

  @BeforeEach
  void serve() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(API + "/revision", this::listing);
    server.createContext(
        TREE,
        x -> {
          queries.add(x.getRequestURI().getRawQuery());
          tree.handle(x);
        });
    server.start();
    linked = "http://127.0.0.1:" + server.getAddress().getPort();
    settings =
        new HubSettings(
            Map.of(
                    "HF_ENDPOINT",
                    linked,
                    "HF_HOME",
                    home.toString(),
                    "HF_TOKEN",
                    LocalHub.TOKEN,
                    "no_proxy",
                    "*")
                ::get);
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void listing(HttpExchange x) throws IOException {
    List<String> names =
        IntStream.range(0, siblings).mapToObj(i -> "{'rfilename':'" + i + "'}").toList();
    send(x, 200, "{'sha':'" + COMMIT + (siblings == 0 ? "'}" : "','siblings':" + names + "}"));
  }

  private void twoPages(HttpExchange x) throws IOException {
    if (queries.getLast().contains("cursor")) {
      send(x, 200, "[{'type':'file','path':'data/b'}]");
    } else {
      pageBefore(x, "Mg%3D%3D");
    }
  }

  private void pageBefore(HttpExchange x, String cursor) throws IOException {
    x.getResponseHeaders()
        .set("Link", "<" + linked + TREE + "?cursor=" + cursor + ">; rel=\"next\"");
    send(x, 200, "[{'type':'directory','path':'data'},{'type':'file','path':'data/a'}]");
  }

  private static void send(HttpExchange x, int status, String json) throws IOException {
    try (x) {
      x.getResponseHeaders().set("Connection", "close"); // Or each answer waits for a delayed ACK.
      x.sendResponseHeaders(status, json.length());
      x.getResponseBody().write(json.replace('\'', '"').getBytes(UTF_8));
    }
  }

  private List<String> names() throws IOException {
    List<String> names = new ArrayList<>();
    new Hub(settings, new PrintStream(screen, true, UTF_8))
        .fetch(
            new HubName("org/large", "main", true),
            snapshot -> names.addAll(new DataSetFiles(snapshot).names(List.of(""))));
    return names;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1000})
  void aLongOrMissingListingShouldBeCompletedOnce(int listed) throws IOException {
    siblings = listed;
    assertThat(names()).hasSize(listed + 2).contains("data/a", "data/b").isEqualTo(names());
    assertThat(queries).containsExactly("recursive=true", "cursor=Mg%3D%3D");
    assertThat(screen.toString(UTF_8)).isEmpty();
  }

  @Test
  void aShortListingShouldBeTrusted() throws IOException {
    siblings = 999;
    assertThat(names()).hasSize(999);
    assertThat(queries).isEmpty();
  }

  @Test
  void aLinkShouldNotLeadToAnotherServer() throws IOException {
    try (LocalHub other = new LocalHub(false)) {
      linked = other.address();
      assertThat(names()).contains("data/b");
      assertThat(other.requests).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"404, []", "501, []", "401, []", "200, <html>", "200, {}"})
  void aMirrorWithoutTreesShouldServeWhatItLists(int status, String body) throws IOException {
    tree = x -> send(x, status, body);
    siblings = 0;
    assertThatThrownBy(this::names).hasMessageContaining("gives no full list");
    siblings = 1000;
    assertThat(names()).hasSize(1000);
    assertThat(screen.toString(UTF_8)).contains("may have more than the 1000");
  }

  @Test
  void aMirrorShouldHaveNoTreesIfItFailsOnThemForLongButAnswersOtherwise() throws IOException {
    tree = x -> send(x, 500, "[]");
    HubName name = new HubName("org/large", COMMIT, true);
    try (HubApi api = new HubApi(settings, Duration.ZERO, _ -> {})) {
      assertThat(api.sizes(name, "")).isEmpty();
      server.removeContext(API + "/revision");
      server.createContext(API + "/revision", tree);
      assertThatThrownBy(() -> api.sizes(name, "")).isInstanceOf(TransferException.class);
    }
  }

  @Test
  @Tag("nightly")
  @Timeout(60)
  void aMirrorThatFailsOnTreesShouldBeAskedOnlyAFewTimes() throws IOException {
    AtomicInteger asked = new AtomicInteger();
    tree =
        x -> {
          asked.incrementAndGet();
          send(x, 500, "[]");
        };
    assertThat(names()).hasSize(1000);
    assertThat(asked).hasValueBetween(2, 8);
  }

  @ParameterizedTest
  @CsvSource({"same, 2", "mal formed, 1", "N, 1000"})
  void pagesThatDoNotEndShouldBeGivenUp(String cursor, int requests) throws IOException {
    tree = x -> pageBefore(x, cursor.replace("N", Integer.toString(queries.size())));
    assertThat(names()).hasSize(1000);
    assertThat(queries).hasSize(requests);
    assertThat(screen.toString(UTF_8)).contains("gives no full list");
  }

  @Test
  void aPageAboutMaintenanceShouldNotPassForTheLackOfATree() throws IOException {
    AtomicInteger pages = new AtomicInteger();
    server.removeContext(API + "/revision");
    server.createContext(
        API + "/revision",
        x -> {
          if (pages.compareAndSet(1, 2)) {
            send(x, 200, "<html>");
          } else {
            listing(x);
          }
        });
    tree =
        x -> {
          if (pages.compareAndSet(0, 1)) {
            send(x, 200, "<html>");
          } else {
            twoPages(x);
          }
        };
    assertThat(names()).hasSize(1002);
  }

  @Test
  void aListThatBreaksOffShouldNotBeKept() throws IOException {
    tree =
        x -> {
          if (queries.size() == 2) {
            x.getResponseHeaders().set("Retry-After", "3600");
            send(x, 429, "{}");
          } else {
            twoPages(x);
          }
        };
    assertThatThrownBy(this::names).hasMessageContaining("too many requests");
    assertThat(names()).hasSize(1002);
  }
}
