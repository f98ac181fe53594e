package org.estafette.actor.gateway;

import java.io.IOException;
import java.util.List;
import org.estafette.actor.https.Dialer;
import org.jspecify.annotations.Nullable;

/**
 * How a waiting machine asks whether there is a run. Machines of every protocol must get an answer,
 * or they would never learn that they cannot join. So fields may be added if they can be null, but
 * never changed or removed.
 *
 * @param hash of the secret that it wants to pair; empty if it is paired
 * @param former the secret that it gives up with that; empty for none
 * @param skipped the number of a run that it does not join for now; 0 for none
 * @param earlierLines the ids of the lines that it had before
 * @param place differs between machines with copies of one disk, and after a reboot
 */
public record Greeting(
    String name,
    String hash,
    String former,
    long skipped,
    @Nullable List<String> earlierLines,
    @Nullable String place) {
  /** The call, which only the port for paired machines has. */
  public static final String CALL = "greet";

  /** The run's number, the machine's name there, and a caution for its screen or null. */
  public record Answer(long run, String name, @Nullable String caution) {
    public byte[] bytes() {
      return ControlCodec.toCbor(this);
    }
  }

  public Answer send(Dialer dialer) throws IOException {
    return ControlCodec.fromCbor(dialer.call(CALL, ControlCodec.toCbor(this)), Answer.class);
  }

  public static Greeting read(byte[] request) throws IOException {
    return ControlCodec.fromCbor(request, Greeting.class);
  }
}
