package org.estafette.format.hub;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.format.download.PartialFile;
import org.estafette.format.download.Retries;
import org.estafette.format.download.Transfer;
import org.estafette.format.hub.HubHttp.Answer;
import org.estafette.format.hub.TransferException.Reach;
import org.estafette.notice.Notice;

/**
 * Fetches a wheel from an index of Python packages, with the proxies and authorities of the Hub.
 */
public final class PackageIndex {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int ATTEMPTS = 8;
  private static final int MAX_PAGE_BYTES = 64 << 20;

  /**
   * A file that is known in advance, so that no index can replace it.
   *
   * @param size in bytes
   */
  public record Wheel(String name, long size, String sha256) {}

  private final HubSettings settings;

  public PackageIndex(Map<String, String> variables) {
    this.settings = new HubSettings(variables::get);
  }

  /** The mirror that uv or pip would take from the environment; empty for the usual index. */
  public String mirror() {
    return settings.get("UV_DEFAULT_INDEX", "UV_INDEX_URL", "PIP_INDEX_URL");
  }

  /** Goes on with an earlier attempt. The target appears only with the right hash. */
  public void fetch(Wheel wheel, Path target, Consumer<Notice> notices) throws IOException {
    // uv lets a name and an equals sign stand before the address.
    String given = mirror().replaceFirst("^[\\w.-]+=", "").replaceFirst("/+$", "");
    URI index = HubSettings.address(given.isEmpty() ? "https://pypi.org/simple" : given);
    if (index == null) {
      // The value is not shown, as it may hold a password.
      throw new IOException(
          "the index in UV_DEFAULT_INDEX, UV_INDEX_URL or PIP_INDEX_URL is not usable (expected an"
              + " address that begins with https:// or http://)");
    }
    String login = Objects.requireNonNullElse(Proxies.authorization(index), "");
    URI open = URI.create(index.toString().replaceFirst("//[^/]*@", "//"));
    try (HubHttp http = new HubHttp(settings, open, login)) {
      Retries retries = retries(notices);
      URI page = URI.create(open + "/" + wheel.name().split("-", -1)[0] + "/");
      URI address = retries.get(() -> link(http, page, wheel));
      Path partial = target.resolveSibling(target.getFileName() + ".partial");
      Transfer transfer =
          new RemoteFile.Download(new RemoteFile(wheel.name(), wheel.sha256(), wheel.size())) {
            @Override
            public InputStream open(PartialFile begun) throws IOException {
              return get(http, address, begun.length()).bodyAfter(begun);
            }
          };
      String hash = PartialFile.fetch(transfer, partial, target, retries);
      if (!hash.equals(wheel.sha256())) {
        throw new IOException(
            "it arrived twice with the hash " + hash + " (expected " + wheel.sha256() + ")");
      }
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  /** Somebody watches an installation, and would rather hear of a failure than wait for long. */
  private static Retries retries(Consumer<Notice> notices) {
    HubPatience patience = new HubPatience(HubPatience.LONG, Reach.NOWHERE, notices);
    return new Retries((failure, failures, failingFor) -> {
      if (failures == ATTEMPTS) {
        throw failure;
      }
      return patience.after(failure, failures, failingFor);
    });
  }

  private static URI link(HubHttp http, URI page, Wheel wheel) throws IOException {
    String text;
    try (Answer answer = get(http, page, 0)) {
      text = new String(answer.body().readNBytes(MAX_PAGE_BYTES), StandardCharsets.UTF_8);
    }
    String name = Pattern.quote(wheel.name());
    Matcher link =
        Pattern.compile("href=[\"']([^\"'#]*" + name + "(\\?[^\"'#]*)?)[\"'#]").matcher(text);
    URI file = null;
    try {
      if (link.find()) {
        file = HubSettings.address(page.resolve(link.group(1).replace("&amp;", "&")).toString());
      }
    } catch (IllegalArgumentException malformed) {
      // As good as none.
    }
    if (file == null) {
      throw new IOException(page + " does not list it");
    }
    return file;
  }

  private static Answer get(HubHttp http, URI address, long from) throws IOException {
    Answer answer = http.send("GET", address, HubHttp.rangeFrom(from), TIMEOUT);
    if (!answer.hasContent()) {
      answer.close();
      throw new IOException(address.getHost() + " answers " + answer.status());
    }
    return answer;
  }
}
