<?xml version="1.0" encoding="UTF-8"?>
<!-- target/skein, which the scripts of a checkout run. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>directory</id>
  <formats><format>dir</format></formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <componentDescriptors><componentDescriptor>layout.xml</componentDescriptor></componentDescriptors>
</assembly>
