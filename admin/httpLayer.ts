import { HttpRequest, HttpResponse, HttpSecret, HttpsService } from "../src/internal";

/** The base class for `HttpService` wrappers that override only `RequestAsync`. */
export abstract class HttpLayer implements HttpsService {
	public constructor(protected readonly http: HttpsService) {}

	public abstract RequestAsync(request: HttpRequest): HttpResponse;

	public GenerateGUID(wrapInCurlyBraces?: boolean): string {
		return this.http.GenerateGUID(wrapInCurlyBraces);
	}

	public JSONEncode(value: unknown): string {
		return this.http.JSONEncode(value);
	}

	public JSONDecode(text: string): unknown {
		return this.http.JSONDecode(text);
	}

	public UrlEncode(text: string): string {
		return this.http.UrlEncode(text);
	}

	public GetSecret(key: string): HttpSecret {
		return this.http.GetSecret(key);
	}
}
