# The site's settings for Zensical. stage.py appends the navigation and the redirects.
site_name: Estafette
site_description: Fine-tune a language model on several unequal machines.
site_url: !ENV SITE_URL
copyright: Apache License 2.0
# Links then work in a folder on disk too.
use_directory_urls: false
extra_css: [site.css]

theme:
  # The default fonts would come from Google.
  font: false
  features:
    - content.code.copy
    - navigation.footer
    - search.highlight
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: { icon: lucide/sun, name: Switch to dark mode }
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: { icon: lucide/moon, name: Switch to light mode }

validation:
  invalid_links: true
  invalid_link_anchors: true

# Only what GitHub renders too, and with GitHub's anchors.
markdown_extensions:
  - tables
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } }
