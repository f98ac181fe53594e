package org.estafette.actor.https;

import akka.event.LoggingAdapter;
import akka.http.ParsingErrorHandler;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.scaladsl.model.ErrorInfo;
import akka.http.scaladsl.model.StatusCode;
import akka.http.scaladsl.settings.ServerSettings;

/** The only answer that a stranger gets. Akka uses this class for requests that it cannot parse. */
final class Unauthorized extends ParsingErrorHandler {
  static final HttpResponse ANSWER =
      HttpResponse.create()
          .withStatus(StatusCodes.UNAUTHORIZED)
          .addHeader(RawHeader.create("WWW-Authenticate", "Bearer"))
          .addHeader(akka.http.javadsl.model.headers.Connection.create("close"));

  @Override
  public HttpResponse handle(
      StatusCode status, ErrorInfo error, LoggingAdapter log, ServerSettings settings) {
    return ANSWER;
  }
}
