package org.estafette.cli.node;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.estafette.actor.https.NoGatewayException;
import org.estafette.actor.https.RefusedCallException;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.training.record.LongWait;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the owner of a waiting machine why it finds no run, unless there simply is none. */
final class NoRunNotices {
  private static final Logger LOG = LoggerFactory.getLogger(NoRunNotices.class);

  private final Consumer<Notice> screen;
  private final LongWait silence;
  private boolean logged;
  private @Nullable Notice told;

  NoRunNotices(LongSupplier nanos, Consumer<Notice> screen) {
    this.screen = screen;
    this.silence = new LongWait(nanos, screen);
  }

  void answered() {
    tell(null);
  }

  void failed(IOException failure) {
    String why = String.valueOf(failure.getMessage());
    if (!logged) {
      logged = true;
      LOG.info("no run: {}", why);
    }
    switch (failure) {
      case RefusedCallException _ -> tell(Notice.of(Label.REFUSED, why));
      case NoGatewayException e when e.finding() == NoGatewayException.Finding.PORT_CLOSED ->
          tell(null);
      case NoGatewayException e when e.finding() == NoGatewayException.Finding.OTHER_CERTIFICATE ->
          tell(
              Notice.caution(
                  "a run at the coordinator's address has another certificate than this machine was"
                      + " paired with, so it is not joined; if the coordinator was set up anew,"
                      + " pair this machine with a new invitation from `estafette machines"
                      + " invite`"));
      default -> silence.waiting("silence", "the coordinator to answer: " + why);
    }
  }

  private void tell(@Nullable Notice notice) {
    silence.waiting("");
    if (notice != null && !notice.equals(told)) {
      screen.accept(notice);
    }
    told = notice;
  }
}
