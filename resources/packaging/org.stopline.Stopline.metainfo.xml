<?xml version="1.0" encoding="UTF-8"?>
<component type="desktop-application">
  <id>org.stopline.Stopline</id>
  <name>Stopline</name>
  <summary>Debug MPI programs and go back to any message</summary>
  <metadata_license>CC0-1.0</metadata_license>
  <project_license>GPL-3.0-or-later AND MIT</project_license>
  <description>
    <p>Stopline runs gdb on every rank of an MPI job, records every message and draws a space-time diagram. It can stop
      all ranks consistently at an earlier point, undo a continue, and step back one message.</p>
  </description>
  <launchable type="desktop-id">org.stopline.Stopline.desktop</launchable>
  <provides>
    <binary>stopline</binary>
    <mediatype>application/x-stopline-recording</mediatype>
  </provides>
  <content_rating type="oars-1.1"/>
</component>
