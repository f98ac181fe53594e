package org.estafette.actor.manage;

import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.BoundedSourceQueue;
import akka.stream.QueueOfferResult;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import java.time.Duration;
import org.estafette.training.monitor.LiveEvent;
import org.estafette.training.monitor.RunStatus;
import org.estafette.training.monitor.RunView;
import org.estafette.training.record.Metric;
import org.estafette.training.text.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams a run's events as server-sent events: the name is the metric's type, the id the event's
 * id, and the data the line of {@code metrics.jsonl}.
 *
 * <p>A reader for which {@link #MAX_QUEUED} events are queued is disconnected, and can reconnect
 * with the id of the last event that it saw. Slow readers never delay the run.
 */
record EventStream(RunView view, EventReaders readers) {
  /**
   * Maximum number of events queued for one reader: the 4096 that a run stores, which a reader may
   * request at once, and some new ones. A reader further behind has missed events anyway.
   */
  static final int MAX_QUEUED = 4096 + 256;

  private static final Logger LOG = LoggerFactory.getLogger(EventStream.class);
  private static final Duration HEARTBEAT = Duration.ofSeconds(10);
  private static final ByteString BEAT = ByteString.fromString(": heartbeat\n\n");

  private record Hello(String run, long next) {}

  HttpResponse answer(AuthorizedRequest call) {
    long next = view.history(2).next();
    RunStatus status = view.status();
    long last = lastSeen(call, next);
    boolean withWorkers = call.query("workers").filter("true"::equals).isPresent();
    Source<ByteString, ?> events =
        Source.<LiveEvent>queue(MAX_QUEUED)
            .mapMaterializedValue(queue -> follow(queue, last))
            .watchTermination((subscription, ended) -> {
              ended.whenComplete((done, failure) -> close(subscription));
              return subscription;
            })
            .map(EventStream::frame);
    return HttpResponse.create()
        .withEntity(
            HttpEntities.createChunked(
                MediaTypes.TEXT_EVENT_STREAM.toContentType(),
                Source.single(hello(status.identity().run(), next))
                    .concat(events)
                    .keepAlive(HEARTBEAT, () -> BEAT)
                    .via(readers.untilShutdown())
                    .concatLazy(Source.lazySource(() -> Source.single(last(withWorkers))))))
        .addHeader(RawHeader.create("Cache-Control", "no-store"))
        // A proxy that buffers responses would never forward the events.
        .addHeader(RawHeader.create("X-Accel-Buffering", "no"));
  }

  private AutoCloseable follow(BoundedSourceQueue<LiveEvent> queue, long last) {
    readers.connected();
    return EventSubscription.follow(
        view,
        last,
        "an event stream client",
        event -> {
          if (queue.offer(event) == QueueOfferResult.dropped()) {
            LOG.info("disconnecting a slow event stream client at event {}", event.id());
            queue.complete();
          }
        });
  }

  private void close(AutoCloseable subscription) {
    readers.disconnected();
    try {
      subscription.close();
    } catch (Exception e) {
      LOG.warn("could not unsubscribe an event stream client", e);
    }
  }

  /**
   * Id of the last event that the reader knows. An id that this run has not reached belongs to an
   * earlier run on the same port: the reader learns this from the first event and gets only new
   * ones.
   */
  private static long lastSeen(AuthorizedRequest call, long next) {
    String given = call.header("Last-Event-ID").or(() -> call.query("after")).orElse("").strip();
    if (given.isEmpty()) {
      return -1;
    }
    if (!given.matches("[0-9]{1,18}")) {
      throw new ProblemException(
          400, "last event id " + given + " (expected the id of an event, an integer)");
    }
    long last = Long.parseLong(given);
    return last < next ? last : -1;
  }

  /**
   * The first event identifies the run, so that a page that reconnects knows whether to reload
   * everything.
   */
  private static ByteString hello(String run, long next) {
    return ByteString.fromString(
        "retry: 2000\nevent: hello\ndata: " + Json.line(new Hello(run, next)) + "\n\n");
  }

  /** The last event carries the final status, since the server is gone afterwards. */
  private ByteString last(boolean withWorkers) {
    String workers =
        withWorkers ? "event: workers\ndata: " + Json.line(view.workers()) + "\n\n" : "";
    return ByteString.fromString(
        workers + "event: status\ndata: " + Json.line(view.status()) + "\n\n");
  }

  private static ByteString frame(LiveEvent event) {
    String data = Json.line(event.metric());
    String type =
        switch (event.metric()) {
          case Metric.ProgressPoint p -> "progress";
          case Metric.PushRecord p -> "push";
          case Metric.WorkerEvent e -> "worker";
          case Metric.RunEvent e -> "run";
          case Metric.FaultRecord e -> "fault";
        };
    return ByteString.fromString(
        "id: " + event.id() + "\nevent: " + type + "\ndata: " + data + "\n\n");
  }
}
