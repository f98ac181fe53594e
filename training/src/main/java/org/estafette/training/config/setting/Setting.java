package org.estafette.training.config.setting;

import com.typesafe.config.ConfigValue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The value of one key, and how it came about.
 *
 * @param key without {@code estafette.}
 * @param reason why a rule chose the value, now or when the run began; null if none did
 * @param replaced what the key had before; null for its default
 */
public record Setting(
    String key,
    ConfigValue value,
    Source source,
    @Nullable Reason reason,
    @Nullable Setting replaced) {

  /** Whether the value is a choice of tuning. */
  public boolean isTuned() {
    return reason != null && reason.isTuning();
  }

  /** This setting and those that it has replaced, the latest first. */
  public Stream<Setting> history() {
    return Stream.concat(Stream.of(this), replaced == null ? Stream.empty() : replaced.history());
  }

  public boolean is(Reason.Kind kind) {
    return reason != null && reason.kind() == kind;
  }

  Setting over(Setting earlier) {
    return new Setting(
        key, value, source, reason, replaced == null ? earlier : replaced.over(earlier));
  }

  public Setting with(String otherKey, ConfigValue otherValue) {
    return new Setting(otherKey, otherValue, source, reason, replaced);
  }

  /** The line that a run prints for it. */
  @Override
  public String toString() {
    return key + " = " + value.unwrapped() + (reason == null ? "" : ": " + reason.text());
  }
}
