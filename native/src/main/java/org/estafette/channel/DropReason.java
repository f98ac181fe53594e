package org.estafette.channel;

/** Why a frame was not delivered. Each refused frame is counted under exactly one reason. */
public enum DropReason {
  /** The fragment does not start with the channel's magic number. */
  WRONG_MAGIC("the data is not a frame of the tensor channel"),
  /** Sender and receiver use different versions of the wire format. */
  WRONG_VERSION("the sender uses another version of the wire format"),
  /** The frame belongs to another run. */
  WRONG_RUN("the frame belongs to another run"),
  /** The header's checksum is wrong. */
  CORRUPT_HEADER("the header was corrupted in transit"),
  /** The fragment violates the format or does not continue its frame. */
  MALFORMED("a fragment violates the format or does not continue its frame"),
  /** The announced length is above the limit; no memory was leased. */
  TOO_LONG("the announced length is negative or above the configured limit"),
  /** No lease became available within the timeout. */
  POOL_EXHAUSTED("no lease became available within the timeout"),
  /** The leased vector is too short for the payload. */
  LEASE_TOO_SMALL("the leased vector is shorter than the payload, or not float32"),
  /** The frame was corrupted in transit. */
  WRONG_CHECKSUM("the checksum over header, metadata and payload is wrong"),
  /** A fragment cannot be decrypted. */
  NOT_AUTHENTIC(
      "the frame was forged or changed, or its sender has another channel.key; compare `estafette"
          + " keys show` on both machines"),
  /** An authentic fragment whose number was already used in its stream. */
  REPLAYED("the frame was replayed"),
  /** The sender ended, or started another frame, before this one was complete. */
  ABANDONED("the sender stopped before the frame was complete"),
  /** The first fragment of the frame never arrived. */
  NO_BEGINNING("the frame's first fragment was lost with an earlier connection"),
  /** The receiver's listener threw an exception. */
  LISTENER_FAILED("the receiver's listener threw an exception");

  private final String sentence;

  DropReason(String sentence) {
    this.sentence = sentence;
  }

  /** A description for logs. */
  public String sentence() {
    return sentence;
  }
}
