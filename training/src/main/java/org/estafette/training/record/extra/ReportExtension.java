package org.estafette.training.record.extra;

import java.util.List;
import java.util.Map;

/**
 * What an extension adds to the reports of a run. It is found as a service, and is asked about the
 * extras of every run, whether they hold its fields or not.
 */
public interface ReportExtension {
  /** The types of its fields in an output, by name. The output takes no others from the run. */
  default Map<String, Class<?>> fields(Output output) {
    return Map.of();
  }

  /** Its fields in words. */
  default List<Line> lines(Place place, Map<String, Object> extras) {
    return List.of();
  }

  /** The values of a validation for TensorBoard, by tag. */
  default Map<String, Double> curves(Map<String, Object> extras) {
    return Map.of();
  }

  /** The values of a status for Prometheus. */
  default List<Reading> readings(Map<String, Object> extras) {
    return List.of();
  }

  /** The labels of its notes that the screen shows. {@code EventTopic} writes such a note. */
  default List<String> topics() {
    return List.of();
  }

  /**
   * A line, a piece of one, or a tile.
   *
   * @param hint the small print of a tile
   */
  record Line(String label, String text, String hint) {
    public Line(String label, String text) {
      this(label, text, "");
    }
  }

  /**
   * A value of a gauge.
   *
   * @param gauge its name, with dots between the words
   */
  record Reading(String gauge, String description, Map<String, String> tags, double value) {}
}
