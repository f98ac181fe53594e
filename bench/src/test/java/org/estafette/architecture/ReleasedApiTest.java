package org.estafette.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Code that was written against the API of any release still compiles and links. */
final class ReleasedApiTest {
  private static final String REMEDY =
      "Users' code relies on this (docs/versions.md). Keep what is gone or changed next to"
          + " its successor: marked @Deprecated, with a sentence of Javadoc that leads to the new"
          + " one, and doing nothing but call it. A record keeps its released constructors and"
          + " accessors, and a new method of an interface gets a default implementation.";

  @TestFactory
  Stream<DynamicTest> nothingShouldBeBrokenSince() {
    PublicApi api = new PublicApi(getClass().getClassLoader());
    return Releases.lists().entrySet().stream()
        .map(list ->
            DynamicTest.dynamicTest(
                list.getKey(), () -> assertThat(api.broken(list.getValue())).as(REMEDY).isEmpty()));
  }

  @Test
  void shouldHaveReadEveryRelease() {
    assertThat(Releases.lists())
        .containsKeys(
            "d8cf15c/public-api.list",
            "d8cf15c/api.list",
            "1e0611e0/api.list",
            "281805e0/api.list",
            "4bfdb558/api.list",
            "4dc0e19d/api.list",
            "61a5adb46/api.list",
            "dd2dad461/api.list")
        .allSatisfy((name, types) -> assertThat(types).hasSizeGreaterThan(150));
  }
}
