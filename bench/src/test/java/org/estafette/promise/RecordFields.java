package org.estafette.promise;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.estafette.training.record.FolderOverview;
import org.estafette.training.record.Metric;
import org.estafette.training.record.extra.Extras;
import org.estafette.training.record.extra.Output;
import org.estafette.training.record.summary.Summary;
import org.estafette.training.sweep.Standings;
import org.estafette.training.sweep.Trial;
import org.estafette.training.text.Json;

/**
 * The fields of the JSON that is written from records, as lines such as {@code .pushes.applied
 * integer}. Unlike a sample, the types also show the fields that only some runs have.
 */
final class RecordFields {
  private static final ObjectMapper MAPPER = Json.LINES;

  private final Set<String> fields = new TreeSet<>();

  private RecordFields() {}

  /** The fields of all outputs, each after the name of its output. */
  static Set<String> all() throws ClassNotFoundException {
    RecordFields found = new RecordFields();
    found.add("summary.json ", Summary.class);
    found.add("metrics.jsonl ", Metric.class);
    found.addExtras("summary.json ", Output.SUMMARY);
    found.addExtras("metrics.jsonl (type=progress)", Output.PROGRESS);
    found.addExtras("metrics.jsonl (type=progress)", Output.VALIDATION);
    found.add("runs ", FolderOverview.class);
    found.add("sweep best ", Trial.class);
    found.add("sweep tunability ", Standings.Figures.class);
    found.add("cache ", Class.forName("org.estafette.cli.setup.CacheListing"));
    found.add("cache clean ", Class.forName("org.estafette.cli.setup.CacheListing$Cleaning"));
    found.add("topology ", Class.forName("org.estafette.cli.topology.TopologyReport"));
    return found.fields;
  }

  private void addExtras(String path, Output output) {
    Extras.declared(output).forEach((name, type) -> add(path + "." + name, type));
  }

  private void add(String path, Class<?> type) {
    add(path, MAPPER.constructType(type));
  }

  private void add(String path, JavaType type) {
    Class<?> raw = type.getRawClass();
    JsonSubTypes subtypes = raw.getAnnotation(JsonSubTypes.class);
    if (subtypes != null) {
      String tag = raw.getAnnotation(JsonTypeInfo.class).property();
      for (JsonSubTypes.Type subtype : subtypes.value()) {
        add(path + "(" + tag + "=" + subtype.name() + ")", subtype.value());
      }
    } else if (type.isContainerType()) {
      add(path + (type.isMapLikeType() ? ".*" : "[]"), type.getContentType());
    } else if (raw.isEnum()) {
      for (Object constant : raw.getEnumConstants()) {
        JsonNode value = MAPPER.valueToTree(constant);
        fields.add(path + " " + value);
      }
    } else if (raw.isRecord()) {
      for (BeanPropertyDefinition field :
          MAPPER.getSerializationConfig().introspect(type).findProperties()) {
        if (!field.getPrimaryMember().hasAnnotation(JsonAnyGetter.class)) {
          add(path + "." + field.getName(), field.getPrimaryType());
        }
      }
    } else {
      fields.add(path + " " + kind(raw));
    }
  }

  private static String kind(Class<?> type) {
    String name = type.getSimpleName().toLowerCase(Locale.ROOT);
    return switch (name) {
      case "int", "long" -> "integer";
      case "float", "double" -> "number";
      default -> name;
    };
  }
}
