package org.estafette.actor.cli;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.estafette.actor.https.NoGatewayException;
import org.estafette.actor.https.RefusedCallException;
import org.estafette.actor.record.LongWait;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the owner of a waiting machine why it finds no run, unless there simply is none. */
final class NoRunNotices {
  private static final Logger LOG = LoggerFactory.getLogger(NoRunNotices.class);

  private final Consumer<String> screen;
  private final LongWait silence;
  private boolean logged;
  private String told = "";

  NoRunNotices(LongSupplier nanos, Consumer<String> screen) {
    this.screen = screen;
    this.silence = new LongWait(nanos, screen);
  }

  void answered() {
    tell("");
  }

  void failed(IOException failure) {
    String why = String.valueOf(failure.getMessage());
    if (!logged) {
      logged = true;
      LOG.info("no run: {}", why);
    }
    switch (failure) {
      case RefusedCallException _ -> tell("  refused   " + why);
      case NoGatewayException e when e.finding() == NoGatewayException.Finding.PORT_CLOSED ->
          tell("");
      case NoGatewayException e when e.finding() == NoGatewayException.Finding.OTHER_CERTIFICATE ->
          tell(
              "  caution   a run at the coordinator's address has another certificate than this"
                  + " machine was paired with, so it is not joined; if the coordinator was set up"
                  + " anew, pair this machine with a new line from `estafette machines invite`");
      default -> silence.waiting("silence", "the coordinator to answer: " + why);
    }
  }

  private void tell(String line) {
    silence.waiting("");
    if (!line.isEmpty() && !line.equals(told)) {
      screen.accept(line);
    }
    told = line;
  }
}
