// The same project for Gradle.
plugins { java }

repositories {
  mavenLocal()
  mavenCentral()
}

dependencies {
  implementation(platform("io.quorate:quorate-bom:0.7.0-SNAPSHOT"))
  implementation("io.quorate:quorate-client")
  testImplementation("io.quorate:quorate-testkit")
  testImplementation("org.junit.jupiter:junit-jupiter:6.1.3")
  testRuntimeOnly("org.junit.platform:junit-platform-launcher:6.1.3")
  testRuntimeOnly("org.slf4j:slf4j-simple:2.0.20")
}

tasks.test { useJUnitPlatform() }
