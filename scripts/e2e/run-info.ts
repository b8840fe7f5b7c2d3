import type { SecurityMode } from './e2e-settings.ts';
import type { DeploymentRef } from './operator-manifest.ts';

/** The information about a run that its tests receive, as JSON in the file that QUORATE_E2E_RUN names. */
export type E2eRunInfo = {
  /** The ID of the run, which is also a label on all its namespaces. */
  readonly run: string;
  readonly kubectl: string;
  /** The image under test, which every node has or can pull. */
  readonly image: string;
  /** The local path of the program in that image. */
  readonly program: string;
  /** Undefined if each test runs its own operator on this machine. */
  readonly deployment?: DeploymentRef;
  readonly nodectl?: readonly string[];
  /** A command that loads an image into every node. Undefined if the nodes pull images. */
  readonly loadImage?: readonly string[];
  readonly restartApi?: readonly string[];
  /** The security mode of clusters, unless a test sets its own. */
  readonly security: SecurityMode;
  readonly keep: boolean;
  /** Each failed test saves its diagnostics in a subdirectory of this directory. */
  readonly artefacts: string;
};
