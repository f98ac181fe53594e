package org.estafette.actor.https;

import akka.Done;
import akka.NotUsed;
import akka.http.javadsl.model.ws.BinaryMessage;
import akka.http.javadsl.model.ws.Message;
import akka.stream.Attributes;
import akka.stream.OverflowStrategy;
import akka.stream.QueueOfferResult;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.SourceQueueWithComplete;
import akka.util.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/** The port's end of a WebSocket. */
final class AcceptedSocket implements MessageSocket {
  /** Reads only four messages ahead, because a hundred guests may each hold that many. */
  private static final Attributes READ_AHEAD = Attributes.inputBuffer(4, 4);

  private final Connection connection;
  private final SinkQueueWithCancel<ByteBuffer> in;
  private final SourceQueueWithComplete<Message> out;
  private final Waits waits = new Waits();
  private final ReentrantLock sending = new ReentrantLock();

  private AcceptedSocket(
      Connection connection,
      SinkQueueWithCancel<ByteBuffer> in,
      SourceQueueWithComplete<Message> out) {
    this.connection = connection;
    this.in = in;
    this.out = out;
  }

  /** The stream of a WebSocket, which hands the socket to its owner when it starts. */
  static Flow<Message, Message, NotUsed> flow(
      Connection connection, Consumer<MessageSocket> owner) {
    var in =
        Flow.<Message>create()
            .flatMapConcat(message -> whole(message, connection))
            .watchTermination(Keep.right())
            .toMat(Sink.<ByteBuffer>queue().addAttributes(READ_AHEAD), Keep.both());
    return Flow.fromSinkAndSourceMat(
        in,
        Source.<Message>queue(1, OverflowStrategy.backpressure()),
        (incoming, out) -> {
          AcceptedSocket socket = new AcceptedSocket(connection, incoming.second(), out);
          socket.start(incoming.first());
          owner.accept(socket);
          return NotUsed.getInstance();
        });
  }

  private void start(CompletionStage<Done> received) {
    connection.upgraded(this::close);
    var _ = received.whenComplete((_, _) -> finish());
    var _ = connection.aborted().thenAccept(waits::end);
  }

  private static Source<ByteBuffer, ?> whole(Message message, Connection connection)
      throws IOException {
    if (message.isText()) {
      throw abort(connection, MessageBuffer.text());
    }
    BinaryMessage binary = message.asBinaryMessage();
    return binary.isStrict()
        ? Source.single(add(new MessageBuffer(), binary.getStrictData(), connection).take())
        : binary
            .getStreamedData()
            .fold(new MessageBuffer(), (buffer, part) -> add(buffer, part, connection))
            .map(MessageBuffer::take);
  }

  private static IOException abort(Connection connection, IOException why) {
    connection.abort(String.valueOf(why.getMessage()));
    return why;
  }

  private static MessageBuffer add(MessageBuffer buffer, ByteString part, Connection connection)
      throws IOException {
    try {
      buffer.add(part.asByteBuffer());
      return buffer;
    } catch (IOException e) {
      throw abort(connection, e);
    }
  }

  @Override
  public void send(ByteBuffer message) throws IOException {
    MessageBuffer.checkLength(message);
    Message copy = BinaryMessage.create(ByteString.fromByteBuffer(message));
    sending.lock();
    try {
      if (!waits.await(() -> out.offer(copy)).equals(QueueOfferResult.enqueued())) {
        throw new IOException(Waits.CLOSED_THERE);
      }
    } finally {
      sending.unlock();
    }
  }

  @Override
  public ByteBuffer receive() throws IOException {
    Optional<ByteBuffer> message = waits.await(in::pull);
    if (message.isEmpty()) {
      waits.end(Waits.CLOSED_THERE);
      throw new IOException(Waits.CLOSED_THERE);
    }
    return message.get();
  }

  @Override
  public void close() {
    close(Waits.CLOSED_HERE);
  }

  private void close(String reason) {
    waits.end(reason);
    in.cancel();
    finish();
  }

  /** Says goodbye after what was sent, and does not wait long for the other end. */
  private void finish() {
    out.complete();
    var _ =
        connection
            .ended()
            .copy()
            .completeOnTimeout(false, Waits.GOODBYE_SECONDS, TimeUnit.SECONDS)
            .thenAccept(ended -> {
              if (!ended) {
                connection.abort(Waits.CLOSED_HERE);
              }
            });
  }
}
