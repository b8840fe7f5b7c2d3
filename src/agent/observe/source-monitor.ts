/** Observes the source of a live migration: its state during the checks, and its connections to this learner. */

import type { SurveyDeps } from '../../adapters/etcd/survey-source.ts';
import { surveySource } from '../../adapters/etcd/survey-source.ts';
import type { MemberView } from '../../model/agent-observed-state.ts';
import type { ClusterNames } from '../../model/member-names-and-urls.ts';
import { isSourceMember } from '../../model/migration/source-members.ts';
import type { SourceReport } from '../../model/migration/source-report.ts';
import type { Clock } from '../../runtime/clock.ts';
import { migrationOf, needsSourceContact } from '../decide/migration/join-source.ts';

export type SourceMonitorDeps = SurveyDeps & { readonly clock: Clock; readonly names: ClusterNames };

/** A check makes about ten calls to the source, and the Pods wait for as long as the source is unfit. */
const SURVEY_EVERY_MS = 2_000;

export class SourceMonitor {
  readonly #deps: SourceMonitorDeps;
  #last: { readonly key: string; readonly atMs: number; readonly report: SourceReport } | undefined;

  constructor(deps: SourceMonitorDeps) {
    this.#deps = deps;
  }

  async observe(
    view: MemberView,
    signal: AbortSignal,
  ): Promise<Pick<MemberView, 'source' | 'sourceConnections'>> {
    const migration = migrationOf(view);
    const hasVote = view.etcd.kind === 'running' && !view.etcd.status.isLearner;
    if (migration?.state === 'Checking' && !hasVote) {
      return { source: await this.#survey(migration.endpoints, signal) };
    }
    if (view.etcd.kind !== 'running' || hasVote || !needsSourceContact(view)) {
      return {};
    }
    // The other agents connect to the peer port too, so their addresses must be known.
    const siblings = view.siblings.flatMap(({ pod }) =>
      pod.known && pod.value.kind === 'present' ? [pod.value.address] : [],
    );
    const isComplete = view.siblings.every(({ pod }) => pod.known);
    return isComplete ? { sourceConnections: await this.#deps.source.countPeerConnections(siblings) } : {};
  }

  async #survey(endpoints: readonly string[], signal: AbortSignal): Promise<SourceReport> {
    const { clock, names } = this.#deps;
    const key = endpoints.join();
    if (this.#last?.key !== key || clock.nowMs() - this.#last.atMs >= SURVEY_EVERY_MS) {
      const report = await surveySource(
        this.#deps,
        endpoints,
        (member) => isSourceMember(names, member),
        signal,
      );
      this.#last = { key, atMs: clock.nowMs(), report };
    }
    return this.#last.report;
  }
}
