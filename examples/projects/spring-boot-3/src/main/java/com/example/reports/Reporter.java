package com.example.reports;

import io.quorate.spring.FencedContext;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.stereotype.Component;

/// Of all instances, only the leader writes a report.
@Component
class Reporter {
  private final Reports reports;

  Reporter(Reports reports) {
    this.reports = reports;
  }

  @EventListener
  void lead(OnGrantedEvent event) {
    FencedContext term = (FencedContext) event.getContext();
    reports.add("term " + term.fencingToken());
  }
}
