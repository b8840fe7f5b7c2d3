/** Validates Kubernetes objects at run time, for the decisions that can delete data or remove a member. */

import * as v from 'valibot';

/** The names in `Part` that `Model` does not have, at any depth. */
type UnknownFields<Part, Model> = Part extends readonly (infer Item)[]
  ? Model extends readonly (infer ModelItem)[]
    ? UnknownFields<Item, ModelItem>
    : never
  : Part extends object
    ? ValueOf<{
        [K in keyof Part as string extends K ? never : K]-?: K extends keyof Model
          ? UnknownFields<Part[K], NonNullable<Model[K]>>
          : K;
      }>
    : never;

type ValueOf<T> = T[keyof T];

/** Returns a function that returns its schema. The type checker rejects a schema with a field that `Model` lacks. */
export function schemaFor<Model>() {
  return <S extends v.GenericSchema>(
    schema: S & Record<UnknownFields<v.InferOutput<S>, Model> & string, 'is not a field of the model'>,
  ): S => schema;
}

/** Makes a schema lenient: Kubernetes omits empty fields, some clients set them to null, and invalid values are dropped. */
export function maybe<S extends v.GenericSchema>(schema: S) {
  return v.fallback(v.optional(schema), undefined);
}
