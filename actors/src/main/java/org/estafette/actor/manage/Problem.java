package org.estafette.actor.manage;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpCharsets;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import com.fasterxml.jackson.annotation.JsonInclude;
import org.apache.commons.io.function.Uncheck;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/**
 * An error as a problem document (RFC 9457).
 *
 * @param type identifier of the problem for programs; "about:blank" if the status is sufficient
 * @param detail what was seen, what was expected, what to do
 * @param management URL to use instead; null if there is none
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record Problem(
    String type,
    String title,
    int status,
    String detail,
    String instance,
    @Nullable String management) {
  static final String WRITES_OFF = "urn:estafette:problem:writes-off";
  static final String NOT_HERE = "urn:estafette:problem:not-here";
  static final String CONFLICT = "urn:estafette:problem:conflict";
  static final String UNKNOWN = "urn:estafette:problem:unknown";
  static final String INVALID = "urn:estafette:problem:invalid";
  static final String FOREIGN = "urn:estafette:problem:foreign-request";
  static final String CREDENTIALS = "urn:estafette:problem:credentials";
  static final String NOT_READY = "urn:estafette:problem:not-ready";

  private static final ContentType JSON =
      MediaTypes.applicationWithFixedCharset("problem+json", HttpCharsets.UTF_8).toContentType();

  static HttpResponse of(int status, String detail, String instance) {
    return of("about:blank", StatusCodes.get(status).reason(), status, detail, instance);
  }

  static HttpResponse of(String type, String title, int status, String detail, String instance) {
    return new Problem(type, title, status, detail, instance, null).response();
  }

  static HttpResponse methodNotAllowed(String method, String allowed, String instance) {
    return of(405, method + " (expected " + allowed + ")", instance)
        .addHeader(RawHeader.create("Allow", allowed));
  }

  HttpResponse response() {
    byte[] body = Uncheck.get(() -> Json.LINES.writeValueAsBytes(this));
    return HttpResponse.create().withStatus(status).withEntity(HttpEntities.create(JSON, body));
  }
}
