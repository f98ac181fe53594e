package org.estafette.actor.manage;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpCharsets;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import akka.http.javadsl.model.headers.RawHeader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.estafette.platform.Sha256;
import org.estafette.training.record.Report;
import org.jspecify.annotations.Nullable;

/**
 * The dashboard's files, from the folder {@code dashboard} next to this class. Browsers cache them
 * but revalidate them on each use, so a new release is visible at once.
 */
final class DashboardFiles {
  static final String PREFIX = "/estafette/";

  private static final Map<String, ContentType> TYPES =
      Map.of(
          "html", ContentTypes.TEXT_HTML_UTF8,
          "js",
              MediaTypes.applicationWithOpenCharset("javascript").toContentType(HttpCharsets.UTF_8),
          "css", MediaTypes.TEXT_CSS.toContentType(HttpCharsets.UTF_8),
          "svg", MediaTypes.IMAGE_SVG_XML.toContentType(),
          "png", MediaTypes.IMAGE_PNG.toContentType(),
          "ico", MediaTypes.IMAGE_X_ICON.toContentType(),
          "woff2", MediaTypes.FONT_WOFF_2.toContentType(),
          "json", ContentTypes.APPLICATION_JSON,
          "txt", ContentTypes.TEXT_PLAIN_UTF8);

  /** The charts use the same copy of uPlot as the reports. */
  private static final Map<String, String> LIBRARY =
      Map.of(
          "lib/uplot.js", "uplot/uPlot.iife.min.js",
          "lib/uplot.css", "uplot/uPlot.min.css",
          "lib/uplot.txt", "uplot/LICENSE");

  /** Cache of the files. Missing ones are not cached, so that requests cannot make it grow. */
  private final Map<String, Asset> found = new ConcurrentHashMap<>();

  private record Asset(ContentType type, byte[] bytes, String tag) {}

  /** Whether the path is that of a script, a style or a picture, which no endpoint has. */
  static boolean isAsset(String path) {
    return path.matches(PREFIX + "(lib/)?[\\w-]+\\.(js|css|svg|txt)");
  }

  /** The file at that path; null if there is none. */
  @Nullable HttpResponse answer(AuthorizedRequest call) {
    String path = call.path();
    if (!path.startsWith(PREFIX)) {
      return null;
    }
    String name = path.equals(PREFIX) ? "index.html" : path.substring(PREFIX.length());
    Asset asset = found.computeIfAbsent(name, DashboardFiles::read);
    if (asset == null) {
      return null;
    }
    HttpResponse answer =
        HttpResponse.create()
            .addHeader(RawHeader.create("ETag", asset.tag()))
            .addHeader(RawHeader.create("Cache-Control", "no-cache"));
    return call.header("If-None-Match").orElse("").contains(asset.tag())
        ? answer.withStatus(304)
        : answer.withEntity(HttpEntities.create(asset.type(), asset.bytes()));
  }

  private static @Nullable Asset read(String name) {
    // Allows only simple names, so that no path can leave the folder.
    if (!name.matches("[A-Za-z0-9_-][A-Za-z0-9._-]*(/[A-Za-z0-9_-][A-Za-z0-9._-]*)*")) {
      return null;
    }
    ContentType type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    if (type == null) {
      return null;
    }
    if (name.equals(StatusFields.CARDS)) {
      byte[] cards = StatusFields.cards().getBytes(StandardCharsets.UTF_8);
      return new Asset(type, cards, tag(cards));
    }
    String shared = LIBRARY.get(name);
    try (InputStream in =
        shared != null
            ? Report.class.getResourceAsStream(shared)
            : DashboardFiles.class.getResourceAsStream("dashboard/" + name)) {
      if (in == null) {
        return null;
      }
      byte[] bytes = in.readAllBytes();
      return new Asset(type, bytes, tag(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String tag(byte[] bytes) {
    byte[] digest = Sha256.of(bytes);
    return '"' + HexFormat.of().formatHex(digest, 0, 12) + '"';
  }
}
