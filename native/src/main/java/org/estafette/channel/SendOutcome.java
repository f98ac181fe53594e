package org.estafette.channel;

/** The outcome of {@link TensorChannel#send}. */
public enum SendOutcome {
  /**
   * The frame was written to the stream completely. Not an acknowledgement: the peer may still
   * fail.
   */
  SENT("the frame was written to the stream"),
  /** The peer is too slow; the frame was not queued. */
  QUEUE_FULL("the queue for this peer is full"),
  NOT_CONNECTED("the peer did not connect in time"),
  PEER_LOST("the connection ended while the frame was being sent"),
  /**
   * The stream could not be opened: no space in shared memory, an address that does not resolve.
   */
  NO_STREAM("the stream to the peer could not be opened"),
  /** The caller called {@link TensorChannel#forget}. */
  FORGOTTEN("the peer was dropped while the frame was queued"),
  CHANNEL_CLOSED("the channel is closed"),
  /** The media driver is gone; open a new channel. */
  CHANNEL_LOST("the media driver is gone");

  private final String sentence;

  SendOutcome(String sentence) {
    this.sentence = sentence;
  }

  public String sentence() {
    return sentence;
  }
}
