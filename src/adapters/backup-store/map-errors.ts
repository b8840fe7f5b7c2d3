type WithMappedErrors = <T>(name: string, work: () => Promise<T>) => Promise<T>;

/** Returns a function that runs `work` on the object called `name`, and translates its errors with `errorOf`. */
export function mapErrors(errorOf: (error: unknown, name: string) => unknown): WithMappedErrors {
  return async (name, work) => {
    try {
      return await work();
    } catch (error) {
      throw errorOf(error, name);
    }
  };
}
