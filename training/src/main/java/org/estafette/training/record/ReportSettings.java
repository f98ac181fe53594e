package org.estafette.training.record;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.estafette.training.config.ChangedSetting;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.text.NaturalOrder;

/**
 * The report's settings table: the changed settings of one run (the rest are collapsed), or the
 * settings that differ between several runs.
 */
record ReportSettings(List<FolderContents> runs) {
  private static final String NONE = "<span class=none>–</span>";

  void write(Html page) {
    page.raw("<section class='card wide'><h2>Settings</h2><p>");
    if (runs.size() > 1) {
      page.raw("Settings that differ between the runs.</p>");
      table(page, differing());
    } else {
      changed(page);
      page.raw("<details><summary>All settings</summary>");
      table(page, entries());
      page.raw("</details>");
    }
    page.raw("</section>");
  }

  private void changed(Html page) {
    List<ChangedSetting> changed;
    try {
      changed = ChangedSetting.of(runs.getFirst().config());
    } catch (ConfigException e) {
      page.raw("The configuration cannot be read.</p>");
      return;
    }
    if (changed.isEmpty()) {
      page.raw("All settings have their default values.</p>");
      return;
    }
    page.raw("Settings that differ from their defaults.</p>");
    List<List<String>> rows = new ArrayList<>();
    for (ChangedSetting s :
        changed.stream().sorted(Comparator.comparing(ChangedSetting::chosen)).toList()) {
      String by = s.chosen() ? " <span class=none>chosen for this run</span>" : "";
      rows.add(List.of(Html.code(s.key()), value(s.value()) + by, value(s.defaultValue())));
    }
    page.table(List.of("key", "value", "default"), rows);
  }

  private static String value(String text) {
    return text.isEmpty() ? NONE : Html.code(text);
  }

  private List<SortedMap<String, String>> entries() {
    return runs.stream().map(run -> flatten(run.config())).toList();
  }

  private List<SortedMap<String, String>> differing() {
    List<SortedMap<String, String>> all = entries();
    Set<Map.Entry<String, String>> common = new HashSet<>(all.getFirst().entrySet());
    all.forEach(one -> common.retainAll(one.entrySet()));
    Set<String> same = common.stream().map(Map.Entry::getKey).collect(Collectors.toSet());
    all.forEach(one -> one.keySet().removeAll(same));
    return all;
  }

  private void table(Html page, List<SortedMap<String, String>> configs) {
    TreeSet<String> keys = new TreeSet<>(NaturalOrder.INSTANCE);
    configs.forEach(config -> keys.addAll(config.keySet()));
    List<String> heads = new ArrayList<>(List.of("key"));
    runs.forEach(run -> heads.add(runs.size() > 1 ? run.name() : "value"));
    List<List<String>> rows = new ArrayList<>();
    for (String key : keys) {
      List<String> row = new ArrayList<>(List.of(Html.code(key)));
      for (SortedMap<String, String> config : configs) {
        String value = config.get(key);
        row.add(value == null ? NONE : Html.code(value));
      }
      rows.add(row);
    }
    if (rows.isEmpty()) {
      page.raw("<span class=none>nothing to show</span>");
    } else {
      page.table(heads, rows);
    }
  }

  /** Values by path. If the text is not HOCON, all of it is under the empty path. */
  private static SortedMap<String, String> flatten(String hocon) {
    SortedMap<String, String> entries = new TreeMap<>(NaturalOrder.INSTANCE);
    try {
      Config config = ConfigFactory.parseString(hocon).withoutPath("format");
      for (Map.Entry<String, ConfigValue> entry : config.entrySet()) {
        entries.put(
            entry.getKey(), entry.getValue().render(ConfigRenderOptions.concise().setJson(false)));
      }
    } catch (com.typesafe.config.ConfigException e) {
      entries.put("", hocon);
    }
    return entries;
  }
}
