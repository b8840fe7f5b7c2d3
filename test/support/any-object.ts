import type { KubeObject, LiveObject } from '../../src/adapters/kube/kubernetes-models.ts';

/** An object of any kind, for fakes and fixtures, which hold several kinds and deliberately incomplete objects. */
// biome-ignore lint/suspicious/noExplicitAny: the kind is known only to the test
export type AnyObject = KubeObject & Readonly<Record<string, any>>;

export type AnyLiveObject = LiveObject<AnyObject>;

/** What a fake returns in place of the model that the caller of an API method has chosen. */
export type AnyModel = AnyObject[string];
