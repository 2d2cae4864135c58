<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Size limits hold for main and test sources, without exceptions: what is too large is split. Javadoc is required in main sources only. -->
<module name="Checker">
  <module name="SuppressionSingleFilter">
    <property name="checks" value="Javadoc"/>
    <property name="files" value="/(src/test/java|build-tools/tests|examples/java/src)/"/>
  </module>
  <module name="JavadocPackage"/>
  <module name="FileLength">
    <property name="max" value="800"/>
    <property name="fileExtensions" value="java"/>
  </module>
  <module name="TreeWalker">
    <module name="MissingJavadocType">
      <property name="scope" value="public"/>
    </module>
    <module name="MethodLength">
      <property name="max" value="50"/>
    </module>
    <module name="ParameterNumber">
      <property name="max" value="6"/>
      <!-- Constructors are exempt: a limit there only moves the parameters into records that are used once. -->
      <property name="tokens" value="METHOD_DEF"/>
    </module>
    <!-- Depth counts the levels inside the first: three levels in all. -->
    <module name="NestedIfDepth">
      <property name="max" value="2"/>
    </module>
    <module name="NestedForDepth">
      <property name="max" value="2"/>
    </module>
    <module name="NestedTryDepth">
      <property name="max" value="1"/>
    </module>
    <!-- A name says what the thing is. -->
    <module name="TypeName">
      <property name="format" value="^(?!\w*(Utils?|Helpers?|Impl|Commons?)$)[A-Z][A-Za-z0-9]*$"/>
    </module>
  </module>
</module>
