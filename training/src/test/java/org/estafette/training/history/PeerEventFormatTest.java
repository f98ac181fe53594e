package org.estafette.training.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Stored histories have these fields, so a record's component cannot be renamed. */
final class PeerEventFormatTest {
  private static final String LINES =
      """
      'message_sent',MESSAGE,CONTENT
      'message_doubled',MESSAGE
      'message_lost',MESSAGE,'why':'cut'
      'message_received',MESSAGE,'incarnation':1,CONTENT
      'message_received',MESSAGE,'incarnation':1,'content':null
      'message_refused',MESSAGE,'incarnation':1,'reason':'OLD_EPOCH'
      'message_ended',MESSAGE,'incarnation':1,'ending':'AVERAGED'
      'graph','slot':0,'incarnation':1,'generation':2,'from':[1],'to':[2],'partners':[[1]],'in_rounds':true
      'worker_gone','slot':0,'incarnation':1,'held':2
      'restored','version':3,'samples':8,'open':[{'from':0,'to':4}],'batch':4,'shards':2
      'round_counted','round':ROUND
      'round_withdrawn','round':ROUND
      'step_repeated','shard':1,'step':5
      'skipped','before':8
      'mean','version':3,'lacks':[ROUND]
      'finished','samples':80,'in_order':true
      """
          .replace(
              "MESSAGE",
              "'message':{'name':{'run':9,'slot':1,'incarnation':1,'sequence':4},'to':0}")
          .replace(
              "CONTENT",
              "'content':{'generation':2,'version':3,'round':7,'exchange':0,'part':0,'mass':0.5,'model':true,'digest':-5}")
          .replace("ROUND", "{'slot':1,'round':7,'shard':1,'first':12,'samples':8}");

  private static JsonNode line(String fields) throws IOException {
    return EventFormat.JSON.readTree(("{'at':1.5,'fact':" + fields + "}").replace('\'', '"'));
  }

  @Test
  void eachKindOfEventShouldBeWrittenAsItIsRead() throws IOException {
    for (String fields : LINES.lines().toList()) {
      assertThat(EventFormat.write(EventFormat.read(line(fields))).toString())
          .isEqualTo(line(fields).toString());
    }
  }

  @Test
  void aMissingFieldShouldBeNamed() {
    assertThatThrownBy(() -> EventFormat.read(line("'worker_gone','slot':0,'incarnation':1")))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("worker_gone", "held");
  }
}
