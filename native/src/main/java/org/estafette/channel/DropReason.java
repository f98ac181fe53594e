package org.estafette.channel;

/** Why a frame was not delivered. Each refused frame is counted under exactly one reason. */
public enum DropReason {
  WRONG_MAGIC("the data is not a frame of the tensor channel"),
  WRONG_VERSION("the sender uses another version of the wire format"),
  WRONG_RUN("the frame belongs to another run"),
  CORRUPT_HEADER("the header was corrupted in transit"),
  MALFORMED("a fragment violates the format or does not continue its frame"),
  /** The announced length is above the limit; no memory was leased. */
  TOO_LONG("the announced length is negative or above the configured limit"),
  POOL_EXHAUSTED("no lease became available within the timeout"),
  LEASE_TOO_SMALL("the leased vector is shorter than the payload, or not float32"),
  /** The frame was corrupted in transit. */
  WRONG_CHECKSUM("the checksum over header, metadata and payload is wrong"),
  /** A fragment cannot be decrypted. */
  NOT_AUTHENTIC(
      "the frame was forged or changed, or its sender has another channel.key; compare `estafette"
          + " keys show` on both machines"),
  /** An authentic fragment whose number was already used in its stream. */
  REPLAYED("the frame was replayed"),
  ABANDONED("the sender stopped before the frame was complete"),
  NO_BEGINNING("the frame's first fragment was lost with an earlier connection"),
  LISTENER_FAILED("the receiver's listener threw an exception");

  private final String sentence;

  DropReason(String sentence) {
    this.sentence = sentence;
  }

  public String sentence() {
    return sentence;
  }
}
