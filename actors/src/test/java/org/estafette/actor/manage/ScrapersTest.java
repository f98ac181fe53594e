package org.estafette.actor.manage;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ScrapersTest {
  private long seconds;
  private final Scrapers scrapers = new Scrapers(() -> Duration.ofSeconds(seconds).toNanos());

  private void scrape(long at, String who, boolean seesEnd) {
    seconds = at;
    scrapers.scraped(who, seesEnd);
  }

  private long secondsLeft() {
    return Duration.ofNanos(scrapers.left()).toSeconds();
  }

  @Test
  void eachScraperShouldBeAwaitedUntilItHasSeenTheEnd() {
    assertThat(secondsLeft()).isZero();
    scrape(0, "a", false);
    scrape(5, "b", false);
    scrape(15, "a", false);
    scrape(20, "b", false);
    scrape(30, "a", true);
    assertThat(secondsLeft()).isEqualTo(5 + 3);
    scrape(35, "b", true);
    assertThat(secondsLeft()).isZero();
  }

  @Test
  void nobodyShouldBeAwaitedForMuchMoreThanAMinute() {
    scrape(0, "rare", false);
    scrape(600, "rare", false);
    assertThat(secondsLeft()).isEqualTo(63);
    seconds += 63;
    assertThat(secondsLeft()).isZero();
    scrapers.await();
  }
}
