package org.estafette.format.tokenizer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.estafette.algorithm.tokenizer.ChatMessage;

/** A chat template, which comes with a downloaded model, is either rendered or refused. */
public final class TemplateFuzz {
  private static final Clock CLOCK = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
  private static final List<ChatMessage> CHAT =
      List.of(new ChatMessage("user", " Hi, you "), new ChatMessage("assistant", "Hé\n"));

  private TemplateFuzz() {}

  /** A template's text. */
  public static void fuzzerTestOneInput(byte[] data) {
    try {
      new ChatTemplate(new String(data, UTF_8), Map.of("bos_token", "<s>"), CLOCK).write(CHAT);
    } catch (IllegalArgumentException e) {
      if (e.getMessage() == null) {
        throw new IllegalStateException("the refusal gives no reason", e);
      }
    }
  }

  /** The constructs that models use. */
  public static List<byte[]> seeds() {
    return Stream.of(
            """
            {{ bos_token }}{%- for m in messages if m.role != 'x' -%}
            {% if loop.first %}{{ m['content'] | trim }}{% elif not loop.last %}{% continue %}
            {% else %}{% generation %}{{ m.content.split(',')[-1] ~ 1 }}{% endgeneration %}
            {% endif %}{% endfor %}{# end #}\
            """,
            """
            {% macro f(a, b=2) %}{{ a * b // 3 % 4 - 1.5 }}{% endmacro %}{{ f(7) }}
            {% set n = namespace(i=0) %}{% for i in range(1, 9, 2) %}{% set n.i = n.i + i %}
            {% endfor %}{{ n.i if n.i is defined else none }}\
            """,
            """
            {{ messages[::-1] | selectattr('role', 'equalto', 'user') | map(attribute='content')
            | join('-') | replace('a', 'b') | length }}{{ {'a': [1, true]} | tojson(indent=2) }}\
            """,
            "{{ strftime_now('%d %b %Y') }}{% if 'a' in 'ab'[1:] %}{{ raise_exception('no') }}{%"
                + " endif %}")
        .map(text -> text.getBytes(UTF_8))
        .toList();
  }
}
