package org.estafette.training.record;

import java.util.Optional;
import java.util.stream.Stream;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.record.extra.ReportExtension;

/**
 * What a {@link Metric.RunEvent} is about. The stored event has no field for that, so its text
 * begins with a prefix, which only this type writes and reads.
 */
public enum EventTopic {

  /** The gateway and its nodes. */
  GATEWAY("gateway: ", Label.GATEWAY),

  /** Each machine's share of the answers. */
  MACHINES("answers by machine:\n", Label.MACHINES),
  /** A line that holds the run back. */
  LINK("link: ", Label.LINK),
  /** A long validation. */
  VALIDATING("validating ", Label.NONE),

  /** The score that a run with rewards starts from. */
  START("start: ", Label.START),
  /** Something that harms the model. */
  WARNING("warning: ", Label.WARNING),
  /** Something else that the user should know. */
  ADVICE("note: ", Label.NOTE),
  /** What a run does after Ctrl+C. */
  INTERRUPTED("interrupted: ", Label.NONE),

  /** Why a node has gone without starting a worker. */
  NOT_JOINED("failed to join: ", Label.NONE);

  private final String prefix;
  private final Label label;

  EventTopic(String prefix, Label label) {
    this.prefix = prefix;
    this.label = label;
  }

  /** The topic of an event, if it has one. */
  public static Optional<EventTopic> of(Metric.RunEvent event) {
    return Stream.of(values()).filter(topic -> event.text().startsWith(topic.prefix)).findFirst();
  }

  /** The text of an event on this topic. */
  public String text(String detail) {
    return prefix + detail;
  }

  /**
   * The text of an event on one of the {@linkplain ReportExtension#topics topics of an extension}.
   */
  public static String text(String topic, String detail) {
    return topic + ": " + detail;
  }

  /** An event for the screen, if it has a topic, whether that is one of these or an extension's. */
  public static Optional<Notice> shown(Metric.RunEvent event) {
    return of(event).map(topic -> topic.notice(event)).or(() -> ofExtension(event.text()));
  }

  private static Optional<Notice> ofExtension(String text) {
    return Extensions.all(ReportExtension.class).stream()
        .flatMap(one -> one.topics().stream())
        .filter(topic -> text.startsWith(text(topic, "")))
        .findFirst()
        .map(topic -> Notice.labelled(topic, text.substring(text(topic, "").length())).aligned());
  }

  /** An event on this topic for the screen, where a label takes the place of the prefix. */
  public Notice notice(Metric.RunEvent event) {
    return Notice.of(label, event.text().substring(label == Label.NONE ? 0 : prefix.length()))
        .aligned();
  }
}
